package twopc

import (
	"fmt"
	"testing"

	"nines/adapters/commit"
	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
)

// These tests cover the races with a deposed leader that random faults rarely reach.

// A shard is one of two. All its records are replicated, but its leader learns that only from confirm.
type shard struct {
	t       *testing.T
	self    int
	replica *commit.Replica
	leader  *commit.Node
	out     step.Output // of the last step
}

func newShard(t *testing.T, self int, parallel bool) *shard {
	env := step.Config{Self: self, Members: []string{"s1", "s2"}, HeartbeatTicks: 1, ElectionTicks: 10}
	r, err := commit.NewReplica(env, Variant{PresumeAbort: true, Replicated: true, Parallel: parallel}.Rules, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	s := &shard{t: t, self: self, replica: r}
	s.elect()
	return s
}

func (s *shard) elect() {
	var err error
	if s.leader, err = s.replica.Lead(0); err != nil {
		s.t.Fatal(err)
	}
	s.step(step.Input{})
	s.confirm()
}

func (s *shard) step(in step.Input) {
	s.out = step.Output{}
	s.leader.Step(in, &s.out)
	if err := s.replica.Apply(s.leader.Entry(s.out.Records), 0); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shard) confirm() { s.step(step.Input{Messages: s.out.After}) }

func (s *shard) receive(body any) {
	s.step(step.Input{Messages: []step.Message{{Peer: 1 - s.self, Body: body}}})
}

// Complete implements [replica.Completer].
func (*shard) Complete(uint64, bench.Reply, error) {}

// begin starts a transaction on both shards, and returns the request to the other one.
func (s *shard) begin(m bench.Micro) *commit.Prepare {
	txn := &bench.Txn{}
	for ; len(txn.Micros) < 2; m.Key++ {
		if commit.Owner(m.Key, 2) == len(txn.Micros) {
			txn.Micros = append(txn.Micros, m)
		}
	}
	s.step(step.Input{Calls: []replica.Call{{Op: bench.Op{Kind: bench.Transact, Arg: 1, Size: 8, Txn: txn}, Done: s}}})
	return s.out.Send[0].Body.(*commit.Prepare)
}

// want checks what the last step sent without waiting.
func (s *shard) want(messages string, replies int) {
	s.t.Helper()
	var bodies []any
	for _, m := range s.out.Send {
		bodies = append(bodies, m.Body)
	}
	if got := fmt.Sprint(bodies...); got != messages || len(s.out.Replies) != replies {
		s.t.Errorf("sent %q and %d replies, want %q and %d", got, len(s.out.Replies), messages, replies)
	}
}

func TestPresumedAbortNeedsAConfirmedLeader(t *testing.T) {
	s := newShard(t, 0, false)
	unknown := commit.ID{Seq: 7}
	s.receive(inquiry{unknown})
	s.want("", 0)
	if len(s.out.After) != 1 || s.out.After[0].Body != (decision{ID: unknown}) {
		t.Errorf("after the confirmation it sends %v, want an abort", s.out.After)
	}
}

func TestReadOnlyCommitNeedsAConfirmedLeader(t *testing.T) {
	s := newShard(t, 0, false)
	p := s.begin(bench.Micro{Kind: bench.Read})
	s.receive(&commit.Vote{ID: p.Txn.ID, ReadOnly: true, Found: make([]bench.Found, 1)})
	s.want("", 0)
	s.confirm()
	s.want("commit(0.1.1)", 1)
}

func TestRecoveryCountsOnlyFinalVotes(t *testing.T) {
	s := newShard(t, 0, true)
	id := s.begin(bench.Micro{Kind: bench.Write, Arg: 1}).Txn.ID
	s.elect()
	s.receive(commit.Refusal(id, errFinished))
	s.step(step.Input{Ticks: 1000})
	s.receive(finalVote{&commit.Vote{ID: id}})
	s.want("", 0)
	s.confirm()
	s.want("commit(0.1.1)", 0)
}

func TestFinalNoSurvivesAnElection(t *testing.T) {
	late := newShard(t, 0, true).begin(bench.Micro{Kind: bench.Write, Arg: 1})
	s := newShard(t, 1, true)
	s.receive(voteQuery{late.Txn.ID})
	s.want("", 0)
	s.elect()
	s.receive(late)
	s.want(commit.Refusal(late.Txn.ID, errFinished).String(), 0)
}

// It stays in doubt, because the coordinator may still get its predecessor's yes.
func TestSuccessorWithoutTheResultsVotesNo(t *testing.T) {
	p := newShard(t, 0, false).begin(bench.Micro{Kind: bench.Write, Arg: 1})
	s := newShard(t, 1, false)
	s.receive(p)
	s.elect()
	s.receive(p)
	s.want(commit.Refusal(p.Txn.ID, errResultsLost).String(), 0)
	if got := s.leader.Status(); got.InDoubt != 1 {
		t.Errorf("%+v, want it in doubt", got)
	}
}
