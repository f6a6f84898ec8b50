package twopcraft

import (
	"errors"
	"testing"

	"nines/adapters/protocol/raftshard"
	"nines/bench"
	"nines/testbed/support/committest"
)

// In these tests, the client's node is n5 and the key is in the other shard. The checkers rely on a rejected
// operation having had no effect.

// forEachWrite runs a test with each kind of operation that changes the value of shard 0 from 6 to 7.
func forEachWrite(t *testing.T, test func(*cluster, bench.Op)) {
	for _, op := range []bench.Op{
		committest.Write(0, 7),
		{Kind: bench.CAS, Key: committest.KeyOf(0), Expect: 6, Arg: 7, Size: committest.ValueSize},
		committest.Transaction(bench.Write, 7, 0),
	} {
		t.Run(op.Kind.String(), func(t *testing.T) {
			c := newCluster(t)
			c.Execute(n1, committest.Write(0, 6))
			test(c, op)
		})
	}
}

func responsesOfN1(from, _ int, body any) bool {
	_, is := body.(*raftshard.Response)
	return is && from == n1
}

// timeOut returns the error of the pending call of n5, which must come neither before nor after the router's timeout.
func (c *cluster) timeOut() error {
	c.T.Helper()
	c.Run(raftshard.CallTimeout*committest.ElectionTicks-committest.HeartbeatTicks, n1, n5)
	c.WantNoReply()
	c.Run(committest.HeartbeatTicks, n1, n5)
	return c.Reply().Err
}

func (c *cluster) wantUnknown(err error) {
	c.T.Helper()
	if err == nil || errors.Is(err, bench.ErrRejected) {
		c.T.Errorf("got the error %v, want an unknown outcome", err)
	}
}

func (c *cluster) wantRejected(err error) {
	c.T.Helper()
	if !errors.Is(err, bench.ErrRejected) {
		c.T.Errorf("got the error %v, want a rejection", err)
	}
}

func TestWriteWithoutAResponseHasAnUnknownOutcome(t *testing.T) {
	forEachWrite(t, func(c *cluster, op bench.Op) {
		c.Held = responsesOfN1
		c.Submit(n5, op)
		c.wantUnknown(c.timeOut())
		c.WantValue(n1, 0, 7)
	})
}

func TestWriteToAReplacedLeaderHasAnUnknownOutcome(t *testing.T) {
	forEachWrite(t, func(c *cluster, op bench.Op) {
		c.Held = responsesOfN1
		c.Submit(n5, op)
		c.WantValue(n1, 0, 7)
		c.Execute(n1, committest.Write(0, 6)) // a second execution would change this
		c.Elect(n2)
		c.WantNoReply() // the response of n1 may still arrive
		c.Run(committest.HeartbeatTicks, n2, n5)
		c.wantUnknown(c.Reply().Err)
		c.WantValue(n2, 0, 6)
	})
}

func TestWriteThatWasNeverSentIsRejected(t *testing.T) {
	forEachWrite(t, func(c *cluster, op bench.Op) {
		c.Held = func(from, to int, _ any) bool { return from == n1 && to == n5 }
		c.Run(3*committest.HeartbeatTicks, n5) // it misses the announcements of n1
		c.Submit(n5, op)
		c.wantRejected(c.timeOut())
		c.Heal(n1)
		c.WantValue(n1, 0, 6)
	})
}

func TestReadWithoutAResponseIsRejected(t *testing.T) {
	c := newCluster(t)
	c.Held = responsesOfN1
	c.Submit(n5, committest.Read(0))
	c.wantRejected(c.timeOut())
}
