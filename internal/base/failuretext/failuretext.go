// Package failuretext has the phrases by which a search recognizes why a trial or a node failed. Result files
// record those reasons only as text, so the code that writes a phrase and the code that reads it share it here.
package failuretext

const (
	// NotAvailable begins the failure of a trial that this machine cannot run.
	NotAvailable = "n/a here"
	// UnsupportedRequest is in the failure of a trial whose driver or Maelstrom node lacks a request.
	UnsupportedRequest = "which this workload sends"
	// NotHealed is in the failure of a trial that could not end a fault.
	NotHealed = "could not be healed"
	// ClockNotRead is in the evidence of a clock fault, once for each node on which it had no effect.
	ClockNotRead = "did not read it"
	// WillRestart is in the event of a process that exited and has a restart policy.
	WillRestart = "exited, and will be restarted"
)
