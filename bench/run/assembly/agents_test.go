package assembly

import (
	"testing"

	"nines/bench/scenario"
)

// TestDurabilityWithoutPowerLoss checks that a system that may lose writes only on power loss must keep them in a scenario
// without power loss.
func TestDurabilityWithoutPowerLoss(t *testing.T) {
	for text, may := range map[string]bool{
		"{systems: [nats], faults: [{at: 1s, for: 4s, fault: isolate(leader)}]}":                                      false,
		"{systems: [nats], faults: [{at: 1s, for: 4s, fault: crash(leader)}]}":                                        false,
		"{systems: [nats], faults: [{at: 1s, for: 4s, fault: kill(all)}]}":                                            true,
		"{systems: [{system: nats, sync: always}], faults: [{at: 1s, for: 4s, fault: kill(all)}]}":                    false,
		"{systems: [redis], faults: [{at: 1s, for: 4s, fault: isolate(leader)}]}":                                     true,
		"{systems: [{system: patroni, replication: synchronous}], faults: [{at: 1s, for: 4s, fault: pause(leader)}]}": false,
	} {
		s, err := scenario.Parse("test.yaml", []byte(text), CatalogOfAnyMachine())
		if err != nil {
			t.Fatal(err)
		}
		x, err := Specify(Plan(s)[0])
		if err != nil {
			t.Fatal(err)
		}
		if page := x.Facts().Guarantees.Forgets; (page != "") != may {
			t.Errorf("%s: it may lose what was acknowledged, as %q says: want %t", text, page, may)
		}
	}
}
