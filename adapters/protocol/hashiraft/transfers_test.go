package hashiraft

import (
	"errors"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"nines/adapters/replica"
	"nines/bench"
	"nines/chaos"
)

// startBlockedTransfer returns a cluster and its leader, whose repeated transfer to a killed follower is blocked.
func startBlockedTransfer(t *testing.T) (*cluster, *node) {
	cfg := DefaultConfig()
	cfg.RPCTimeout = 4 * time.Second // replication to the follower does not advance during the transfers
	c := startCluster(t, cfg)
	t.Cleanup(c.stop)
	leader := c.leader("")
	follower := c.others(leader.env.ID)[0]
	if err := c.Kill(follower); err != nil {
		t.Fatal(err)
	}
	c.write(leader, 1, 1)
	for range 3 {
		if err := leader.TransferLeader(follower); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * leader.env.Timing.Election)
	}
	if err := leader.raft.Barrier(0).Error(); !errors.Is(err, raft.ErrLeadershipTransferInProgress) {
		t.Fatalf("no transfer is blocked (%v): this test proves nothing", err)
	}
	return c, leader
}

// A bubble panics if a goroutine remains. When a leader steps down, the library ends its transfer only by chance.
func TestCloseEndsABlockedTransfer(t *testing.T) {
	for range 20 {
		synctest.Test(t, func(t *testing.T) {
			c, leader := startBlockedTransfer(t)
			for _, follower := range c.others(leader.env.ID) {
				c.injectFault(follower, leader.env.ID, chaos.LinkFault{Cut: true})
			}
			time.Sleep(leader.cfg.RPCTimeout)
		})
	}
}

func TestWriteDuringATransferIsRejectedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, leader := startBlockedTransfer(t)
		write := replica.Call{Session: 2, Seq: 1, Op: bench.Op{Kind: bench.Write, Key: 1, Arg: 2, Size: 16}, Done: make(answers, 1)}
		if err := leader.Submit(write); !errors.Is(err, bench.ErrRejected) {
			t.Errorf("Submit returned %v, want a rejection, as from the library", err)
		}
	})
}

func TestMissingPrivateFieldIsAnError(t *testing.T) {
	type replication struct{ triggerDeferErrorCh chan int }
	type leader[Flag, Replications any] struct {
		leadershipTransferInProgress Flag
		replState                    Replications
	}
	type library[Leader any] struct{ leaderState Leader }
	type replications = map[raft.ServerID]*replication
	for _, c := range []struct {
		library any
		missing string
	}{
		{library[leader[int32, replications]]{leader[int32, replications]{1, replications{"n1": {triggerDeferErrorCh: nil}}}}, ""},
		{struct{}{}, leaderField},
		{library[*leader[int32, replications]]{}, leaderField},
		{library[leader[bool, replications]]{}, activeField},
		{library[leader[int32, []*replication]]{}, replicationsField},
		{library[leader[int32, map[string]*replication]]{}, queueField},
		{library[leader[int32, map[raft.ServerID]replication]]{}, queueField},
		{library[leader[int32, map[raft.ServerID]*struct{}]]{}, queueField},
	} {
		err := checkPrivateFields(reflect.TypeOf(c.library))
		if (err == nil) != (c.missing == "") || err != nil && !strings.Contains(err.Error(), " field "+c.missing+" ") {
			t.Errorf("%T: got %v, want the missing field %q", c.library, err, c.missing)
		}
	}
}
