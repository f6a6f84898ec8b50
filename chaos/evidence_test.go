package chaos

import (
	"errors"
	"math/rand/v2"
	"testing"

	"nines/testbed/support/golden"
)

// uncounting is a cluster that does not count the effects of faults, and does not support stall.
type uncounting struct {
	*fake
	active []string
}

func (h uncounting) Hurts() []string { return h.active }

func (uncounting) HurtLink(string, string, LinkFault) (func() LinkHarm, error) {
	return func() LinkHarm { return LinkHarm{Uncounted: true} }, nil
}

func (uncounting) HurtDisk(string, DiskFault) (func() DiskHarm, error) {
	return func() DiskHarm { return DiskHarm{Uncounted: true} }, nil
}

func (uncounting) Refuses(kind string) error {
	if kind == "stall" {
		return errors.New("no stall")
	}
	return nil
}

// Uncounted effects are not reported as zero, and are evidence only if the fault was active.
func TestEvidenceWithoutCounts(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct{ fault, faults, values string }{
		{"one-way(n1 -> n2)", "link n1 -> n2 (cut)", "1 n1 n2"},
		{"loss(n1 -> n2, 20%)", "link n1 -> n2 (loss 20%)", "20% 1 n1 n2"},
		{"slow-sync(n1, 20ms)", "disk of n1 (slow-sync 20ms)", "1 20ms"},
		{"one-way(n1 -> n2)", "", ""},
		{"slow-sync(n1, 20ms)", "", ""},
	} {
		in, err := must(t, c.fault).Inject(t.Context(), Target{Cluster: uncounting{newFake(3), []string{c.faults}}, Rand: rand.New(rand.NewPCG(1, 1))})
		if err != nil {
			t.Fatal(err)
		}
		if err := in.Heal(t.Context()); err != nil {
			t.Error(err)
		}
		checkText(t, messages, c.fault, in.Evidence(), c.values)
	}
}

func TestRefuser(t *testing.T) {
	for fault, refused := range map[string]bool{"slow-sync(n1, 20ms)": false, "stall(n1)": true, "isolate(n2) + stall(n1)": true} {
		if err := checkSupport(uncounting{fake: newFake(3)}, must(t, fault)); (err != nil) != refused {
			t.Errorf("%s: %v", fault, err)
		}
	}
}
