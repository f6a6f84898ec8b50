package adaptertest

import (
	"os"
	"os/exec"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"nines/adapters/protocol/raft"
	"nines/adapters/replica"
	"nines/adapters/system"
	"nines/bench"
	"nines/chaos"
)

// A plant returns an adapter that differs from a correct one.
type plant func(correct replica.Open) replica.Open

// A filteredPort passes on the messages that accept approves.
type filteredPort struct {
	replica.Port
	accept func(message reflect.Value) bool
}

func (p filteredPort) Handle(fn func(from string, payload any)) {
	p.Port.Handle(func(from string, payload any) {
		if p.accept(reflect.ValueOf(payload).Elem()) {
			fn(from, payload)
		}
	})
}

// plain hides the optional interfaces of a replica, and adds to its digest.
type plain struct {
	replica.Replica
	damage uint64
}

func (p plain) Status() bench.Status {
	s := p.Replica.Status()
	s.Digest += p.damage
	return s
}

func withoutOptions(correct replica.Open) replica.Open {
	return func(env replica.Env) (replica.Replica, error) {
		env.Batch.SnapshotEvery = 0
		r, err := correct(env)
		return plain{Replica: r}, err
	}
}

func ignoresVoteRequests(correct replica.Open) replica.Open {
	return func(env replica.Env) (replica.Replica, error) {
		env.Link = filteredPort{env.Link, func(m reflect.Value) bool {
			return m.Type().Name() != "requestVote" || m.FieldByName("Last").Uint() == 0 // the first election succeeds
		}}
		return correct(env)
	}
}

// candidateIgnoresSnapshots drops the snapshots that a node gets after it has once lost its leader.
func candidateIgnoresSnapshots(correct replica.Open) replica.Open {
	return func(env replica.Env) (replica.Replica, error) {
		var timedOut atomic.Bool
		report := env.Events
		env.Events = func(e bench.Event) {
			if e.Kind == bench.EventNoLeader {
				timedOut.Store(true)
			}
			report(e)
		}
		env.Link = filteredPort{env.Link, func(m reflect.Value) bool { return m.Type().Name() != "installSnapshot" || !timedOut.Load() }}
		return correct(env)
	}
}

// truncationCorruptsLog gives a node another state after a restart, if it has overwritten an entry that it had appended
// in one batch with the entry before.
func truncationCorruptsLog(correct replica.Open) replica.Open {
	var corrupt sync.Map // by node
	return func(env replica.Env) (replica.Replica, error) {
		var mu sync.Mutex
		var log []struct {
			data        []byte
			startsBatch bool
		}
		env.Link = filteredPort{env.Link, func(m reflect.Value) bool {
			mu.Lock()
			defer mu.Unlock()
			if m.Type().Name() != "appendEntries" || int(m.FieldByName("Prev").Uint()) > len(log) {
				return true
			}
			startsBatch := true
			for i, data := range m.FieldByName("Entries").Interface().([][]byte) {
				at := int(m.FieldByName("Prev").Uint()) + i
				if at < len(log) && slices.Equal(log[at].data, data) {
					continue
				}
				if at < len(log) && !log[at].startsBatch {
					corrupt.Store(env.ID, true)
				}
				log = slices.Grow(log[:at], 1)[:at+1]
				log[at].data, log[at].startsBatch = data, startsBatch
				startsBatch = false
			}
			return true
		}}
		r, err := correct(env)
		if _, damaged := corrupt.Load(env.ID); damaged {
			return plain{r, 1}, err
		}
		return r, err
	}
}

func TestPartitionsAreSkippedUnlessTolerated(t *testing.T) {
	for want, s := range map[string]System{
		"synchronous network":             {Nodes: 3, Synchronous: true},
		"does not support network faults": {Nodes: 3, unsupported: chaos.CanLink},
	} {
		for _, n := range []need{peerLinks, leaderLinks} {
			if got := n.skipReason(s); !strings.Contains(got, want) {
				t.Errorf("need %d: the reason is %q, want %q", n, got, want)
			}
		}
		if got := peers.skipReason(s); got != "" {
			t.Errorf("a test without a partition is skipped: %s", got)
		}
	}
}

// The suite reports to a real testing.T, so each system runs in a process of its own.
func TestReportsOfTheSuite(t *testing.T) {
	const variable = "NINES_TEST_PLANT"
	const withoutLinkFaults = "no network faults"
	for _, c := range []struct {
		name  string
		plant plant
		tests string
		want  []string // regular expressions
	}{
		{withoutLinkFaults, func(o replica.Open) replica.Open { return o }, "history|times_out_returns|^storms", []string{
			`SKIP: \S+a_history`, `SKIP: \S+times_out_returns`, `SKIP: \S+/storms `, `SKIP: \S+/storms/seed_`, noLinkFaults,
		}},
		{"correct", func(o replica.Open) replica.Open { return o }, "compacted|truncat", []string{
			`PASS: \S+a_node_that_missed`, `PASS: \S+an_isolated`, `PASS: \S+truncat`,
		}},
		{"no options", withoutOptions, "compacted|leadership|members|^transactions", []string{
			`SKIP: \S+a_node_that_missed`, `SKIP: \S+an_isolated`, `has no snapshots`, `SKIP: \S+leadership_is`, `SKIP: \S+membership_changes`,
			`SKIP: \S+members_survive`, `does not support`, `SKIP: \S+transactions`,
		}},
		{"no election", ignoresVoteRequests, "wait_for_a_leader", []string{`FAIL: \S+wait_for`, `no leader was elected`, `n\d: term \d\d+, no leader`}},
		{"lost follower", candidateIgnoresSnapshots, "compacted", []string{`PASS: \S+a_node_that_missed`, `FAIL: \S+an_isolated`, `not caught up: n\d\n`}},
		{"corrupt log", truncationCorruptsLog, "truncat", []string{`FAIL: \S+truncat`, `n\d differs from n\d, n\d, n\d and n\d, first at or before index`}},
	} {
		if os.Getenv(variable) == c.name {
			correct, err := raft.System().With(nil)
			if err != nil {
				t.Fatal(err)
			}
			planted := system.System{Name: "planted", Open: c.plant(correct.Open), Guarantees: system.Guarantees{Isolation: system.NoTransactions}}
			if c.name == withoutLinkFaults {
				planted.Unsupported = chaos.CanLink
			}
			Run(t, Of(t, planted))
		}
		if os.Getenv(variable) != "" {
			continue
		}
		self, err := os.Executable()
		if err != nil {
			t.Fatal(err)
		}
		child := exec.CommandContext(t.Context(), self, "-test.v", "-test.run", "^"+t.Name()+"$/("+c.tests+")")
		child.Env = append(os.Environ(), variable+"="+c.name)
		output, err := child.CombinedOutput()
		if fails := strings.Contains(strings.Join(c.want, ""), "FAIL"); fails != (err != nil) {
			t.Errorf("%s: %v\n%s", c.name, err, output)
		}
		for _, want := range c.want {
			if !regexp.MustCompile(want).Match(output) {
				t.Errorf("%s: no %q in:\n%s", c.name, want, output)
			}
		}
	}
}
