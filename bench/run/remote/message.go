package remote

import (
	"time"

	"nines/bench"
	"nines/results"
)

// The protocol is gob-encoded. The trial sends requests, and an agent sends responses.

// A verb is the type of a message.
type verb string

const (
	verbTask    verb = "task"   // the agent's task; always the first request
	verbReady   verb = "ready"  // the response to verbTask
	verbTime    verb = "time"   // a time request or its response
	verbBegin   verb = "begin"  // the start of the measured period
	verbEnd     verb = "end"    // the length of the measured period
	verbSamples verb = "did"    // a batch of samples
	verbDone    verb = "done"   // the task is complete
	verbError   verb = "cannot" // the task failed
)

// A request is a message from the trial to an agent.
type request struct {
	Verb verb
	Task []byte
	At   time.Duration // verbBegin: agent time; verbEnd: a duration; verbTime: send time on the trial's clock
	Left int           // verbTime: the number of requests that follow in this series
	Last bool          // verbTime: this is the final series
}

// A response is a message from an agent to the trial.
type response struct {
	Verb    verb
	Asked   request       // verbTime: the request
	At      time.Duration // verbTime: agent time; verbReady: the origin of the agent's clock as Unix time
	Samples []byte        // verbSamples: encoded by package spill, with agent times relative to the base time
	Txns    []bench.TxnRecord
	Report  []byte          // verbDone: the report of the agent's Work
	Why     string          // verbError: why the task failed
	Failure results.Failure // verbError: the kind of that failure
}
