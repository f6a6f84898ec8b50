package results

import "nines/bench"

// Application describes the user's application, through which a trial sent its workload. The samples of the classes
// main and preload, and the final reads of the workload's keys, are then HTTP requests to it. Probes go to the database.
type Application struct {
	Instances []string `json:"instances"` // app1, app2 and so on; they are not among the nodes
	// Keyed means that the write carries a key and a value, which the read returns. Otherwise the samples of the
	// workload show only whether requests succeeded: their keys and values mean nothing, and there are no final reads of them.
	Keyed bool `json:"keyed,omitempty"`
	// Settings has the command, the number of instances and the other process settings by their paths in the scenario's
	// section, such as env.POOL_SIZE. Secrets are masked.
	Settings map[string]string `json:"settings,omitempty"`
	// Events says when instances were brought down, exited by themselves and were restarted. The trial's other events
	// are those of the nodes.
	Events []bench.Event `json:"events,omitempty"`
}

// ApplicationRoute is [Facts].Route for an application that reaches the nodes without a proxy.
const ApplicationRoute = "hosts"
