package twopcraft

import (
	"errors"
	"testing"

	"nines/bench"
)

// In these tests, the client's node is n5 and the key is in the other shard. The checkers rely on a rejected
// operation having had no effect.

// forEachWrite runs a test with each kind of operation that changes the value of shard 0 from 6 to 7.
func forEachWrite(t *testing.T, test func(*cluster, bench.Op)) {
	for _, op := range []bench.Op{
		write(0, 7),
		{Kind: bench.CAS, Key: keyOf(0), Expect: 6, Arg: 7, Size: valueSize},
		transaction(bench.Write, 7, 0),
	} {
		t.Run(op.Kind.String(), func(t *testing.T) {
			c := newCluster(t)
			c.execute(n1, write(0, 6))
			test(c, op)
		})
	}
}

func responsesOfN1(from, _ int, body any) bool {
	_, is := body.(*response)
	return is && from == n1
}

// timeOut returns the error of the pending call of n5, which must come neither before nor after the router's timeout.
func (c *cluster) timeOut() error {
	c.t.Helper()
	c.run(callTimeout*electionTicks-heartbeatTicks, n1, n5)
	c.wantNoReply()
	c.run(heartbeatTicks, n1, n5)
	return c.reply().Err
}

func (c *cluster) wantUnknown(err error) {
	c.t.Helper()
	if err == nil || errors.Is(err, bench.ErrRejected) {
		c.t.Errorf("got the error %v, want an unknown outcome", err)
	}
}

func (c *cluster) wantRejected(err error) {
	c.t.Helper()
	if !errors.Is(err, bench.ErrRejected) {
		c.t.Errorf("got the error %v, want a rejection", err)
	}
}

func TestWriteWithoutAResponseHasAnUnknownOutcome(t *testing.T) {
	forEachWrite(t, func(c *cluster, op bench.Op) {
		c.held = responsesOfN1
		c.submit(n5, op)
		c.wantUnknown(c.timeOut())
		c.wantValue(n1, 0, 7)
	})
}

func TestWriteToAReplacedLeaderHasAnUnknownOutcome(t *testing.T) {
	forEachWrite(t, func(c *cluster, op bench.Op) {
		c.held = responsesOfN1
		c.submit(n5, op)
		c.wantValue(n1, 0, 7)
		c.execute(n1, write(0, 6)) // a second execution would change this
		c.elect(n2)
		c.wantNoReply() // the response of n1 may still arrive
		c.run(heartbeatTicks, n2, n5)
		c.wantUnknown(c.reply().Err)
		c.wantValue(n2, 0, 6)
	})
}

func TestWriteThatWasNeverSentIsRejected(t *testing.T) {
	forEachWrite(t, func(c *cluster, op bench.Op) {
		c.held = func(from, to int, _ any) bool { return from == n1 && to == n5 }
		c.run(3*heartbeatTicks, n5) // it misses the announcements of n1
		c.submit(n5, op)
		c.wantRejected(c.timeOut())
		c.heal(n1)
		c.wantValue(n1, 0, 6)
	})
}

func TestReadWithoutAResponseIsRejected(t *testing.T) {
	c := newCluster(t)
	c.held = responsesOfN1
	c.submit(n5, read(0))
	c.wantRejected(c.timeOut())
}
