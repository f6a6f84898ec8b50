package explore

import (
	"context"
	"errors"
	"strings"
	"testing"

	"nines/bench/run/protocols"
)

// This trial elects two leaders in one term. One then sends snapshots without end, which takes hours to simulate.
const floodingTrial = `
systems: [broken-vote]
nodes: 3
seed: 581987
duration: 17.159s
probes: {rate: 1}
load: {rate: 82, abandon: 2.4s}
warmup: 0s
settle: 1m0s
time: virtual
workload: {name: register, keys: 30}
batch: {snapshot_every: 39, trailing: 2, max_entries: 3}
regression: {progress_timeout: 30s}
faults:
  - {at: 0s, for: 16.159s, fault: "delay(all, 140ms)"}
  - {at: 2.5s, for: 13.659s, fault:
         "bridge(follower) + crash-loop(follower, 160ms) for 3.4s,
          isolate(leader) until 259ms after new-leader,
          isolate(leader) until new-leader,
          isolate(leader) until 2.5s after new-leader"}
`

func TestViolationBeforeAFloodIsFound(t *testing.T) {
	o, err := NewMemory(protocols.All(), nil).Run(t.Context(), Job{Scenario: floodingTrial})
	if err != nil || o.Violation() == nil {
		t.Fatalf("%v: %+v", err, o)
	}
	for _, s := range o.Symptoms {
		if s.Class != Safety || !s.Flooded {
			t.Errorf("a stopped trial has the symptom %+v", s)
		}
	}
	space := spaceOf(t, "broken-vote")
	if text := space.File(&Finding{Symptom: *o.Violation(), Plan: space.Typical()}); !strings.Contains(text, "linger") {
		t.Errorf("the saved scenario would not stop:\n%s", text)
	}
}

// In this trial, the flood begins before any check fails.
const floodWithoutViolation = `
systems: [broken-vote]
nodes: 3
seed: 148866
duration: 21.5s
probes: {rate: 1}
load: {rate: 49, abandon: 22s}
warmup: 0s
settle: 1m0s
time: virtual
workload: {name: register, keys: 3}
batch: {snapshot_every: 5, trailing: 2}
regression: {progress_timeout: 30s}
faults:
  - {at: 0s, for: 20.942s, fault: "delay(all, 74ms)"}
  - {at: 0s, for: 20.942s, fault: "crash-loop(follower, 180ms)"}
  - {at: 1.9s, for: 19.042s, fault:
         "bridge(follower) + crash-loop(follower, 52ms) for 3.1s,
          isolate(leader) until 90ms after new-leader,
          isolate(leader) until 129ms after new-leader,
          isolate(leader) until new-leader,
          isolate(leader) until 32ms after new-leader,
          isolate(leader) until 101ms after new-leader,
          isolate(leader) until 590ms after new-leader"}
`

// Under go test, no worker process can be killed in place of the trial.
func TestEndlessFloodEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for _, through := range []bool{false, true} {
		o, err := NewMemory(protocols.All(), nil).Rerun(ctx, Job{Scenario: floodWithoutViolation}, Changes{throughFlood: through})
		if !errors.Is(err, context.Canceled) {
			t.Errorf("%v: %+v", err, o)
		}
	}
}
