package replica

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/disk"
	"nines/bench"
	"nines/internal/testenv"
)

// A loneNode is node n1 without peers. It records its events and the completions of its calls.
type loneNode struct {
	*Node
	t *testing.T

	mu        sync.Mutex
	events    []string
	completed map[uint64][]answer // by attempt
}

type noPeers struct{}

func (noPeers) Send(string, any, int)    {}
func (noPeers) Handle(func(string, any)) {}

func withLoneNode(t *testing.T, test func(*testing.T, *loneNode)) {
	synctest.Test(t, func(t *testing.T) { test(t, newLoneNode(t)) })
}

func newLoneNode(t *testing.T) *loneNode {
	n := &loneNode{t: t, completed: make(map[uint64][]answer)}
	record := func(e bench.Event) { n.events = append(n.events, fmt.Sprintf("%s %d %s", e.Kind, e.Term, e.Detail)) }
	n.Node = NewNode(Env{ID: "n1", Link: noPeers{}, Timing: timing, Events: record, Log: slog.New(slog.DiscardHandler)})
	t.Cleanup(func() { n.Close() })
	return n
}

func (n *loneNode) Complete(attempt uint64, r bench.Reply, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.completed[attempt] = append(n.completed[attempt], answer{r, err})
}

func (n *loneNode) answers(attempt uint64) []answer {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.completed[attempt]
}

// begin starts an attempt of the first operation of session 1.
func (n *loneNode) begin(attempt uint64, op *bench.Op) (end func(error)) {
	_, end, err := n.Begin(Call{Session: 1, Seq: 1, Attempt: attempt, Op: *op, Done: n})
	if err != nil {
		n.t.Fatal(err)
	}
	return end
}

func (n *loneNode) wantEvents(want ...string) {
	n.t.Helper()
	if !slices.Equal(n.events, want) {
		n.t.Errorf("got the events %q, want %q", n.events, want)
	}
}

func encoded(session uint64, op *bench.Op) []byte {
	c := Call{Session: session, Seq: 1, Op: *op}
	return c.Command().AppendTo(nil)
}

func TestNodeReportsEachChangeOfLeaderOnce(t *testing.T) {
	n := newLoneNode(t)
	n.SetLeader("", 1)
	n.SetLeader("n2", 1)
	n.SetLeader("n2", 1)
	n.SetLeader("n2", 2)
	n.SetLeader("", 3)
	n.SetLeader("", 4)
	n.SetLeader("n1", 4)
	if s := n.Status(); s != (bench.Status{Up: true, Leader: "n1", Term: 4}) {
		t.Errorf("got %+v", s)
	}
	n.Close()
	n.SetLeader("n3", 5)
	n.wantEvents("follows 1 n2", "follows 2 n2", "no-leader 3 ", "leader 4 ")
}

func TestNodeReportsOnlyItsFirstOwnFailure(t *testing.T) {
	full := errors.New("full")
	for first, want := range map[error][]string{full: {"failed 0 full"}, disk.ErrCrashed: nil, disk.ErrClosed: nil} {
		n := newLoneNode(t)
		if n.Fail(nil); !n.Status().Up {
			t.Error("the node stopped without an error")
		}
		n.Fail(first)
		n.Fail(full)
		n.wantEvents(want...)
		if _, _, err := n.Begin(Call{}); !errors.Is(err, bench.ErrRejected) || n.Status().Up {
			t.Errorf("after %v: got %v and %+v", first, err, n.Status())
		}
	}
}

func TestSnapshotCarriesTheNumberingOfEntriesWithoutAnIndex(t *testing.T) {
	first, second := newLoneNode(t), newLoneNode(t)
	first.Apply(0, encoded(1, write(7, 100)))
	first.Apply(0, nil)
	snapshot := first.Snapshot()
	if err := second.Install(2, func() error { return second.Restore(snapshot[1:]) }); err == nil {
		t.Error("a damaged snapshot was installed")
	}
	if err := second.Install(2, func() error { return second.Restore(snapshot) }); err != nil {
		t.Fatal(err)
	}
	first.Apply(0, encoded(2, write(7, 101)))
	second.Apply(1, encoded(1, write(7, 100))) // a library may replay what the snapshot covers
	second.Apply(3, encoded(2, write(7, 101)))
	if got, want := second.Status(), first.Status(); got != want || got.Applied != 3 || got.Digest == 0 {
		t.Errorf("got %+v, want %+v", got, want)
	}
	first.wantEvents("snapshot 0 2")
	second.wantEvents("installing 0 2", "install-aborted 0 2", "installing 0 2", "installed 0 2")
}

func TestFailedCallIsUnknownAfterAPause(t *testing.T) {
	for _, op := range []*bench.Op{write(7, 100), read(7)} {
		withLoneNode(t, func(t *testing.T, n *loneNode) {
			n.SetLeader("n1", 1)
			n.begin(1, op)(fmt.Errorf("%w: %w", bench.ErrRejected, &bench.NotLeaderError{}))
			if synctest.Wait(); len(n.answers(1)) != 0 {
				t.Fatal("the call failed at once")
			}
			time.Sleep(timing.Heartbeat / 10)
			if synctest.Wait(); len(n.answers(1)) != 1 || !isUnknown(n.answers(1)[0].err) {
				t.Errorf("%v: got %v", op.Kind, n.answers(1))
			}
		})
	}
}

func isUnknown(err error) bool {
	var notLeader *bench.NotLeaderError
	return errors.Is(err, ErrLost) && !errors.Is(err, bench.ErrRejected) && !errors.As(err, &notLeader)
}

func TestFailureInAnEarlierTermSparesTheRetry(t *testing.T) {
	withLoneNode(t, func(t *testing.T, n *loneNode) {
		n.SetLeader("n1", 1)
		n.begin(1, write(7, 100))(errors.New("dropped"))
		n.SetLeader("n1", 2)
		n.begin(2, write(7, 100))
		time.Sleep(time.Second)
		n.Apply(1, encoded(1, write(7, 100)))
		if got := n.answers(2); len(got) != 1 || got[0].err != nil {
			t.Errorf("got %v", got)
		}
	})
}

// A read has the sequence number of its session's last command, of which the log may have a duplicate.
func TestDuplicateCommandDoesNotCompleteARead(t *testing.T) {
	n := newLoneNode(t)
	n.SetLeader("n1", 1)
	end := n.begin(1, read(7))
	n.Apply(1, encoded(1, write(7, 100)))
	end(nil)
	if got := n.answers(1); len(got) != 1 || got[0].reply.Value != 100 {
		t.Errorf("got %v", got)
	}
}

func TestCloseWaitsForTheWorkOfTheNode(t *testing.T) {
	for name, start := range map[string]func(*loneNode, func(context.Context)){
		"Go": func(n *loneNode, work func(context.Context)) { n.Go(work) },
		"Go after a failure": func(n *loneNode, work func(context.Context)) {
			n.Fail(errors.New("full"))
			n.Go(work)
		},
		"AsLeader": func(n *loneNode, work func(context.Context)) {
			go n.AsLeader(func(ctx context.Context) error { work(ctx); return nil })
		},
	} {
		withLoneNode(t, func(t *testing.T, n *loneNode) {
			n.SetLeader("n1", 1)
			finished := false
			start(n, func(ctx context.Context) {
				<-ctx.Done()
				time.Sleep(time.Second)
				finished = true
			})
			synctest.Wait()
			if n.Close(); !finished {
				t.Errorf("%s: Close did not wait", name)
			}
			start(n, func(context.Context) { t.Errorf("%s: work began after Close", name) })
			synctest.Wait()
		})
	}
}

func TestFollowerNamesItsLeader(t *testing.T) {
	n := newLoneNode(t)
	n.SetLeader("n2", 1)
	_, _, ofBegin := n.Begin(Call{})
	for _, err := range []error{ofBegin, n.AsLeader(func(context.Context) error { return nil })} {
		if notLeader, ok := errors.AsType[*bench.NotLeaderError](err); !ok || notLeader.Leader != "n2" {
			t.Errorf("got %v", err)
		}
	}
}

// A library that commits, fails or drops each call races with changes of leader, and with the failure of the node.
func TestEachAcceptedCallIsCompletedOnceAndNeverRejected(t *testing.T) {
	const calls = 200
	for seed := range testenv.SeedRange(30, 1000) {
		withLoneNode(t, func(t *testing.T, n *loneNode) {
			random := rand.New(rand.NewPCG(seed, 0))
			soon := func() time.Duration { return time.Duration(random.IntN(5)) * timing.Heartbeat / 10 }
			var accepted, mayBeServed [calls]bool
			failAt := uint64(calls/2 + random.IntN(calls))
			n.SetLeader("n1", 0)
			for id := range uint64(calls) {
				time.Sleep(soon())
				if id == failAt {
					n.Fail(errors.New("full"))
				}
				if leader := random.IntN(30); leader < 4 {
					n.SetLeader([]string{"n1", "n1", "n2", ""}[leader], id)
				}
				op := []*bench.Op{read(7), write(7, id+1)}[random.IntN(2)]
				leadership, end, err := n.Begin(Call{Session: id + 1, Seq: 1, Attempt: id, Op: *op, Done: n})
				if accepted[id] = err == nil; err != nil {
					continue
				}
				delay, fate := soon(), random.IntN(4)
				n.Go(func(context.Context) {
					time.Sleep(delay)
					switch fate {
					case 0: // dropped
					case 1:
						end(bench.ErrRejected)
					default:
						mayBeServed[id] = leadership.Err() == nil
						if op.Kind != bench.Read {
							n.Apply(0, encoded(id+1, op))
						}
						end(nil)
					}
				})
			}
			n.Close()

			served := 0
			for id := range uint64(calls) {
				switch got := n.answers(id); {
				case !accepted[id] && len(got) == 0:
				case !accepted[id] || len(got) != 1:
					t.Errorf("seed %d: call %d, accepted %v, got %v", seed, id, accepted[id], got)
				case got[0].err == nil && mayBeServed[id]:
					served++
				case !isUnknown(got[0].err):
					t.Errorf("seed %d: call %d got %v", seed, id, got)
				}
			}
			if served == 0 {
				t.Errorf("seed %d: no call was served", seed)
			}
		})
	}
}
