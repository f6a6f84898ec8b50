package chaos

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"nines/testbed/support/golden"
)

// TestTransferLeader: a transfer that times out is a result, and one that is refused is an error.
func TestTransferLeader(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]struct {
		fault    string
		change   func(*fake)
		evidence string
		err      string
		failed   bool
	}{
		"transferred":      {fault: "transfer-leader(n2)", change: func(*fake) {}, evidence: "n1 n2 15 1 2"},
		"ignored":          {fault: "transfer-leader(n2)", change: func(f *fake) { f.ignoresTransfer = true }, evidence: "n1 n2 5s", failed: true},
		"blocked":          {fault: "transfer-leader(n2)", change: func(f *fake) { f.ignoresTransfer, f.slow = true, time.Hour }, evidence: "n1 n2 5s", failed: true},
		"to the leader":    {fault: "transfer-leader(n1)", change: func(*fake) {}, evidence: "n1"},
		"without a leader": {fault: "transfer-leader(n2)", change: func(f *fake) { f.terms = nil }, err: "5s"},
	} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			f.transferTime = 12 * time.Millisecond
			c.change(f)
			list := run(t, f, t.Context(), Step{At: s, For: s, Fault: must(t, c.fault)})
			if list[0].Failed != c.failed {
				t.Errorf("%s: %+v", name, list[0])
			}
			checkText(t, messages, name, list[0].Evidence, c.evidence)
			checkText(t, messages, name+": error", list[0].Error, c.err)
		})
	}
}

// The fault that is healed last brings the node back. The node is empty if it had been removed.
func TestRemoveOverlapsKill(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		first  string
		second string
		log    []string
	}{
		{
			"kill(n2)", "remove(n2)",
			[]string{"1s kill n2", "2s leave n2", "4s join n2"},
		},
		{
			"remove(n2)", "kill(n2)",
			[]string{"1s leave n2", "4s join n2"},
		},
		{
			"remove(n2)", "remove(n2)",
			[]string{"1s leave n2", "4s join n2"},
		},
	} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			list := run(t, f, t.Context(),
				Step{At: 1 * s, For: 2 * s, Fault: must(t, c.first)},
				Step{At: 2 * s, For: 2 * s, Fault: must(t, c.second)},
				Step{At: 6 * s, For: 1 * s, Fault: must(t, "kill(n2)")}) // a later kill restarts the node normally
			log := append(c.log, "6s kill n2", "7s restart n2")
			if fmt.Sprint(f.log) != fmt.Sprint(log) {
				t.Errorf("%s, %s: got %q\nwant %q", c.first, c.second, f.log, log)
			}
			name := c.first + ", then " + c.second
			golden.Check(t, messages, name+": first", list[0].Evidence, "n2 2.00")
			golden.Check(t, messages, name+": second", list[1].Evidence, "n2 2.00 n2#2")
		})
	}
}

// TestReplaceWaits checks that replace waits, with a timeout, for the new node to catch up, and refuses
// a node that another fault keeps down.
func TestReplaceWaits(t *testing.T) {
	messages := golden.Open(t)
	bubble(t, 3, func(t *testing.T, f *fake) {
		f.lagging = 3 * s
		list := run(t, f, t.Context(),
			Step{At: 1 * s, For: s, Fault: must(t, "replace(n2)")},
			Step{At: 10 * s, For: s, Fault: must(t, "replace({n1, n3})")},
			Step{At: 20 * s, For: 2 * s, Fault: must(t, "kill(n2)")},
			Step{At: 21 * s, For: s, Fault: must(t, "replace(n2)")})
		if v := list[0]; v.HealFrom != 2*s || v.End != 4*s {
			t.Errorf("%+v", v)
		}
		golden.Check(t, messages, "evidence", list[0].Evidence, "n2#2 3.00")
		if v := list[1]; v.Injected != 10*s || v.End != 16*s || v.Evidence == "" {
			t.Errorf("one by one: %+v", v)
		}
		golden.Check(t, messages, "a node that is down", list[3].Error, "n2")
	})
	bubble(t, 3, func(t *testing.T, f *fake) {
		f.lagging = time.Hour
		list, err := Run(t.Context(), Config{Cluster: f, Base: f.base, Duration: 60 * s, Steps: []Step{{At: s, For: s, Fault: must(t, "replace(n2)")}}})
		if err != nil || !list[0].Failed || list[0].End != 32*s {
			t.Errorf("%v, %+v", err, list[0])
		}
		golden.Check(t, messages, "a node that never catches up", list[0].Evidence, "n2 0 10")
	})
}

// TestAddWaits: whether added nodes caught up while the fault lasted is a result. Healing removes
// them in either case, without waiting longer.
func TestAddWaits(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		lagging  time.Duration
		evidence string
		failed   bool
	}{
		{3 * s, "spare-1 spare-2 3.00 10", false},
		{5 * s, "spare-1 spare-2 4.00", true}, // too late: the fault is healed after 4 s
		{time.Hour, "spare-1 spare-2 4.00", true},
	} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			f.lagging, f.behind = c.lagging, 7
			v := run(t, f, t.Context(), Step{At: s, For: 4 * s, Fault: must(t, "add(2)")})[0]
			if v.Failed != c.failed || v.Error != "" || v.HealFrom != 5*s || v.End != 5*s {
				t.Errorf("lagging %v: %+v", c.lagging, v)
			}
			checkText(t, messages, "lagging "+c.lagging.String(), v.Evidence, c.evidence)
		})
	}
}

// An unconfirmed membership change is undone, because it may have taken effect.
func TestMemberFails(t *testing.T) {
	for _, c := range []struct{ fault, failing, want, last string }{
		{"remove({n1, n2})", "leave n2", "injection: remove n2: boom", "1s join n2"},
		{"add(2)", "join spare-2", "injection: add spare-2: boom", "1s leave spare-1"},
		{"replace({n1, n2})", "join n2", "healing: replace n2: boom", "1s join n2"},
	} {
		bubble(t, 4, func(t *testing.T, f *fake) {
			f.fail = func(what, node string, n int) error {
				if what+" "+node == c.failing && n == 0 {
					return errors.New("boom")
				}
				return nil
			}
			list, _ := Run(t.Context(), Config{Cluster: f, Base: f.base, Duration: 60 * s, Steps: []Step{{At: s, For: s, Fault: must(t, c.fault)}}})
			if v := list[0]; v.Error[:len(c.want)] != c.want || f.log[len(f.log)-1] != c.last && c.fault != "add(2)" {
				t.Errorf("%+v, want %q; %q", v, c.want, f.log)
			}
		})
	}
}

// Overlapping faults share the spare nodes.
func TestSpares(t *testing.T) {
	messages := golden.Open(t)
	bubble(t, 3, func(t *testing.T, f *fake) {
		list := run(t, f, t.Context(),
			Step{At: 1 * s, For: 4 * s, Fault: must(t, "add(1)")},
			Step{At: 2 * s, For: 1 * s, Fault: must(t, "add(1)")},
			Step{At: 4 * s, For: 1 * s, Fault: must(t, "add(2)")},
			Step{At: 6 * s, For: 1 * s, Fault: must(t, "add(2)")})
		var got []string
		for _, v := range list {
			got = append(got, fmt.Sprint(v.Nodes, v.Error != ""))
		}
		golden.Check(t, messages, "too few are free", list[2].Error, "2 1")
		want := []string{"[spare-1] false", "[spare-2] false", "[] true", "[spare-1 spare-2] false"}
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("got %q\nwant %q", got, want)
		}
	})
}
