package step_test

import (
	"testing"
	"testing/synctest"

	"nines/adapters/replica/step"
	"nines/testbed/support/golden"
)

// transferRecorder is a machine that records requests for a leadership transfer.
type transferRecorder struct {
	*toy
	asked chan int
}

func (h transferRecorder) Step(in step.Input, out *step.Output) {
	for _, m := range in.Messages {
		if to, ok := m.Body.(int); ok && m.Peer == h.cfg.Self {
			h.asked <- to
		}
	}
	h.toy.Step(in, out)
}

// A transfer request reaches the leader's machine, and only if the target is a member.
func TestTransfers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		asked := make(chan int, 1)
		open := func(cfg step.Config) (step.Machine, error) { return transferRecorder{toyWith(cfg, ""), asked}, nil }
		c := start(t, step.Open(open, step.Transfers(func(to int) any { return to })), nil)
		if err := c.TransferLeader(t.Context(), "n3"); err != nil {
			t.Fatal(err)
		}
		if to := <-asked; to != 2 {
			t.Errorf("it was asked to hand over to member %d", to)
		}
		golden.Open(t).Error(t, "to a non-member", c.TransferLeader(t.Context(), c.Spares()[0]))
	})
}
