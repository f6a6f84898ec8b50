package chaos

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/testbed/support/golden"
)

// machines is a fake cluster of real servers. Unlike fake, it logs a crash as such.
type machines struct {
	*fake
	exited           map[string]bool // nodes with a process that a full disk has stopped
	choosesSuccessor bool
}

func (m *machines) Caps() Caps {
	return m.caps | CanHostDown | CanClientLink | CanCrashProcess | CanCorrupt
}

func (m *machines) record(what, node string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.note(what, node)
}

func (m *machines) Crash(node string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.up[node] = false
	return m.note("crash", node)
}

func (m *machines) Silence(node string) (func(), error) {
	return func() { _ = m.record("reconnect", node) }, m.record("silence", node)
}

func (*machines) Processes() []string { return []string{"patroni", "postgresql"} }

func (m *machines) CrashProcess(node, process string) (func() error, error) {
	if err := m.record("crash-"+process, node); err != nil || process == "postgresql" {
		return nil, err
	}
	return func() error { return m.record("restart-"+process, node) }, nil
}

func (m *machines) Corrupt(node string, c Corruption) (string, error) {
	what := "bitflip"
	if c.Truncate {
		what = "truncate"
	}
	return what + " of db", m.record(what, node)
}

func (m *machines) HurtDisk(string, DiskFault) (func() DiskHarm, error) {
	return func() DiskHarm { return DiskHarm{Failed: 2} }, nil
}

func (m *machines) RestartExited(node string) (bool, error) {
	if !m.exited[node] {
		return false, nil
	}
	return true, m.record("restart-exited", node)
}

func (m *machines) Switchover() (time.Duration, bool) { return 20 * s, m.choosesSuccessor }

// runFault injects a fault from 1 s to 3 s, and returns its interval and the cluster's log.
func (m *machines) runFault(t *testing.T, text string) (bench.Interval, string) {
	t.Helper()
	steps := []Step{{At: s, For: 2 * s, Fault: must(t, text)}}
	list, err := Run(t.Context(), Config{Cluster: m, Base: m.base, Steps: steps, Duration: 60 * s, Seed: 1})
	if err != nil || len(list) != 1 {
		t.Fatalf("%s: %d intervals: %v", text, len(list), err)
	}
	return list[0], strings.Join(m.log, ", ")
}

func TestMachineFaults(t *testing.T) {
	messages := golden.Open(t)
	const powerLoss = "1s silence n1, 1s kill n1, 3s reconnect n1, 3s restart n1"
	for _, c := range []struct{ fault, log, nodes, down, evidence string }{
		{
			"host-down({n1, n2})",
			"1s silence n1, 1s silence n2, 1s crash n1, 1s crash n2, 3s reconnect n1, 3s reconnect n2, 3s restart n1, 3s restart n2",
			"[n1 n2]", "[n1 n2]", "n1 n2 2.00",
		},
		{"host-down(leader) + kill(leader)", powerLoss, "[n1]", "[n1]", "n1 2.00"},
		{"kill(leader) + host-down(n1)", powerLoss, "[n1]", "[n1]", "n1 2.00"},
		{
			"kill(n2) + host-down(n1)", "1s silence n1, 1s crash n1, 1s kill n2, 3s restart n2, 3s reconnect n1, 3s restart n1",
			"[n1 n2]", "[n1 n2]", "n1 2.00 n2",
		},
		{"crash(leader, patroni)", "1s crash-patroni n1, 3s restart-patroni n1", "[n1]", "[]", "n1 2.00"},
		{"crash(leader, postgresql)", "1s crash-postgresql n1", "[n1]", "[]", "n1"},
		{"corrupt(n2)", "1s crash n2, 1s bitflip n2, 3s restart n2", "[n2]", "[n2]", "n2"},
		{"corrupt(n2, truncate)", "1s crash n2, 1s truncate n2, 3s restart n2", "[n2]", "[n2]", "n2"},
		{
			"disk-full({n1, n2})", "3s restart-exited n2", "[n1 n2]", "[]",
			"n1 2 2.00 n2",
		},
		{
			"partition(leader | clients)", "1s inject n1>clients, 1s inject clients>n1, 3s heal clients>n1, 3s heal n1>clients",
			"[n1]", "[]", "4,000 2 n1",
		},
		{
			"one-way(n2 -> clients) + crash(n2)", "1s inject n2>clients, 1s crash n2, 3s heal n2>clients, 3s restart n2",
			"[n2]", "[n2]", "2,000 1 n2 2.00",
		},
	} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			v, log := (&machines{fake: f, exited: map[string]bool{"n2": true}}).runFault(t, c.fault)
			if log != c.log {
				t.Errorf("%s:\n got %s\nwant %s", c.fault, log, c.log)
			}
			if v.Fault != c.fault || fmt.Sprint(v.Nodes) != c.nodes || fmt.Sprint(v.Down) != c.down || v.Sides != nil || v.Failed {
				t.Errorf("%s: %+v", c.fault, v)
			}
			checkText(t, messages, c.fault, v.Evidence, c.evidence)
		})
	}
}

func TestClientLinksAreAffectedOnlyIfNamed(t *testing.T) {
	for text, want := range map[string]int{"isolate(all)": 0, "loss(n1, 50%)": 0, "loss(clients, 50%)": 6, "delay(clients -> rest, 1ms)": 3, "flaky(clients, 1900ms)": 6} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			_, log := (&machines{fake: f}).runFault(t, text)
			links := make(map[string]bool)
			for _, word := range strings.FieldsFunc(log, func(r rune) bool { return r == ' ' || r == ',' }) {
				if strings.Contains(word, Clients) {
					links[word] = true
				}
			}
			if len(links) != want {
				t.Errorf("%s affects %d links of the clients, want %d: %s", text, len(links), want, log)
			}
		})
	}
}

func TestRefusalToStartAfterCorruptionIsAResult(t *testing.T) {
	messages := golden.Open(t)
	bubble(t, 3, func(t *testing.T, f *fake) {
		f.fail = func(what, node string, _ int) error {
			if what == "restart" && node == "n2" {
				return errors.New("crc mismatch; last output:\n  opening the log")
			}
			return nil
		}
		v, log := (&machines{fake: f}).runFault(t, "corrupt({n2, n3})")
		if !v.Failed || v.Error != "" || !strings.HasSuffix(log, "restart n3") {
			t.Errorf("%+v\n%s", v, log)
		}
		golden.Check(t, messages, "evidence", v.Evidence, "n2 crc mismatch n3")
	})
}

func TestFailedSilenceCrashesNoNode(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		f.fail = func(what, node string, _ int) error {
			if what == "silence" && node == "n2" {
				return errors.New("no route")
			}
			return nil
		}
		if v, log := (&machines{fake: f}).runFault(t, "host-down(all)"); v.Error == "" || log != "1s silence n1, 1s silence n2, 1s reconnect n1" {
			t.Errorf("%+v\n%s", v, log)
		}
	})
}

func TestMachineFaultsThatDoNotApply(t *testing.T) {
	messages := golden.Open(t)
	for text, values := range map[string]string{
		"crash(n1, redis)":    "redis patroni postgresql",
		"transfer-leader(n2)": "transfer-leader(follower)",
	} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			v, log := (&machines{fake: f, choosesSuccessor: true}).runFault(t, text)
			if log != "" {
				t.Errorf("%s: %+v\n%s", text, v, log)
			}
			golden.Check(t, messages, text, v.NA, values)
		})
	}
	for _, text := range []string{"host-down(n1)", "corrupt(n1)", "crash(n1, etcd)", "isolate(clients)"} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			if list := run(t, f, t.Context(), Step{At: s, For: s, Fault: must(t, text)}); list[0].NA == "" || len(f.log) > 0 {
				t.Errorf("%s on a cluster without it: %+v", text, list[0])
			}
		})
	}
}

// If the system chooses the next leader itself, a leadership transfer may exceed the default timeout,
// and succeeds with any new leader.
func TestTransferToTheSystemsChoice(t *testing.T) {
	messages := golden.Open(t)
	for _, successor := range []string{"n2", "n3"} {
		bubble(t, 3, func(t *testing.T, f *fake) {
			f.ignoresTransfer = true
			f.at(9*s, func() {
				f.mu.Lock()
				defer f.mu.Unlock()
				f.terms = map[string]uint64{successor: 2}
			})
			v, _ := (&machines{fake: f, choosesSuccessor: true}).runFault(t, "transfer-leader(follower)")
			if v.Failed || fmt.Sprint(v.Nodes) != "["+successor+"]" {
				t.Errorf("%+v", v)
			}
			golden.Values(t, v.Evidence, "n1 "+successor)
			messages.Check(t, successor, golden.Words(v.Evidence)) // a poll coincides with the election
		})
	}
}

func TestMachineFaultSyntaxErrors(t *testing.T) {
	messages := golden.Open(t)
	for _, text := range []string{
		"crash(clients)",
		"bridge(clients)",
		"corrupt(n1, shred)",
		"crash(n1, 5s)",
	} {
		_, err := Parse(text)
		messages.Error(t, text, err)
	}
	for _, text := range []string{"partition(clients | clients)", "one-way(clients -> clients)"} {
		if Check(must(t, text), 3) == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}
