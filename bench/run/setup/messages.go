package setup

import (
	"nines/bench"
	"nines/bench/scenario"
	"nines/bench/trial"
)

// MessagesWorkload is the name of the workload for brokers.
const MessagesWorkload = "messages"

// HasMessages reports whether a scenario publishes messages instead of writing keys.
func HasMessages(s *scenario.Scenario) bool { return s.Workload.Name == MessagesWorkload }

// probeMessages adapts the sources to a broker. Without consumers, no probe of delivery could succeed before
// the drain.
func (x *Spec) probeMessages(src *trial.Sources) {
	w := x.Workload
	src.Preload = nil
	src.Final = func(int) func(int) bench.Source {
		return func(int) bench.Source { return w.MessageProbe(0, bench.Read) }
	}
	if !x.Scenario.Workload.Consume {
		src.Probe = func(node int) bench.Source { return w.MessageProbe(node, bench.Write) }
	}
}
