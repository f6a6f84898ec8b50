package chaos

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/bench"
)

// slowMachines is a cluster whose nodes respond 5 s after their launch.
type slowMachines struct {
	*machines
	launched map[string]time.Time
	exits    string // the node that exits instead of responding
}

func newSlowMachines(f *fake) *slowMachines {
	return &slowMachines{machines: &machines{fake: f}, launched: map[string]time.Time{}}
}

func (m *slowMachines) Launch(node string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.launched[node], m.up[node] = time.Now(), true
	return nil
}

func (m *slowMachines) AwaitResponse(_ context.Context, node string) error {
	m.mu.Lock()
	responds := m.launched[node].Add(5 * s)
	m.mu.Unlock()
	time.Sleep(time.Until(responds))
	if node == m.exits {
		return errors.New(node + " exited")
	}
	return nil
}

func (m *slowMachines) Restart(ctx context.Context, node string) error {
	return errors.Join(m.Launch(node), m.AwaitResponse(ctx, node))
}

// inject runs a fault from 1 s to 3 s.
func (m *slowMachines) inject(t *testing.T, fault string) (bench.Interval, error) {
	steps := []Step{{At: s, For: 2 * s, Fault: must(t, fault)}}
	list, err := Run(t.Context(), Config{Cluster: m, Base: m.base, Duration: 60 * s, Steps: steps})
	return list[0], err
}

func TestHealingStartsAllNodesAtOnce(t *testing.T) {
	for _, fault := range []string{
		"kill(all)", "crash(all)", "stop(all)", "host-down(all) + kill(all)", "corrupt(all, bitflip)", "io-error(all)",
		"crash(n1) + corrupt(n2, truncate) + host-down(n3)", "crash(all, patroni) + kill(all)", "disk-full(all) + crash(all)",
		"partition(n1 | rest) + crash(all)", "one-of(crash(all), kill(all))",
	} {
		t.Run(fault, func(t *testing.T) {
			bubble(t, 3, func(t *testing.T, f *fake) {
				m := newSlowMachines(f)
				f.at(4*s, func() {
					if left := f.activeFaults(); left != nil {
						t.Errorf("%q is still active while the nodes start", left)
					}
				})
				v, err := m.inject(t, fault)
				if err != nil || v.Evidence == "" || v.End != 8*s {
					t.Errorf("%+v, %v; want healing to end at 8s, when the nodes respond", v, err)
				}
				for _, n := range m.Nodes() {
					if at := m.launched[n].Sub(m.base); at != 3*s {
						t.Errorf("%s was launched at %v, want 3s", n, at)
					}
				}
			})
		})
	}
}

func TestLaunchedNodeExits(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		m := newSlowMachines(f)
		m.exits = "n1"
		v, err := m.inject(t, "crash(all)")
		if err == nil || v.Error != "healing: restart n1: n1 exited" || v.Evidence != "" {
			t.Errorf("%+v, %v; want an error and no evidence", v, err)
		}
	})
	bubble(t, 3, func(t *testing.T, f *fake) {
		m := newSlowMachines(f)
		m.exits = "n1"
		v, err := m.inject(t, "corrupt(all, bitflip)")
		if err != nil || !v.Failed || strings.Count(v.Evidence, "did not come back") != 1 {
			t.Errorf("%+v, %v; want the refusal of one node as a result", v, err)
		}
	})
}

// Healing does not wait for a node that another fault has stopped since its launch.
func TestLaunchedNodeIsStoppedAgain(t *testing.T) {
	bubble(t, 3, func(t *testing.T, f *fake) {
		m := newSlowMachines(f)
		m.exits = "n3"
		target := Target{Cluster: m, Rand: stream(1, 2, 3), holds: newNodeHolds()}
		in, err := must(t, "crash(all)").Inject(t.Context(), target)
		if err != nil {
			t.Fatal(err)
		}
		f.at(s, func() {
			if _, err := must(t, "crash(n3)").Inject(t.Context(), target); err != nil {
				t.Error(err)
			}
		})
		if err := in.Heal(t.Context()); err != nil {
			t.Error(err)
		}
	})
}

// The next fault must not find nodes that are still starting after a failed injection.
func TestRollbackAwaitsNodes(t *testing.T) {
	for fault, failing := range map[string]string{
		"kill(all)": "kill", "crash(all)": "crash", "host-down(all)": "crash", "corrupt(all, bitflip)": "bitflip",
		"partition(n1 | rest) + crash(all)": "crash",
	} {
		t.Run(fault, func(t *testing.T) {
			bubble(t, 3, func(t *testing.T, f *fake) {
				refused := errors.New("refused")
				f.fail = func(what, node string, _ int) error {
					if what == failing && node == "n3" {
						return refused
					}
					return nil
				}
				f.at(s, func() {
					if left := f.activeFaults(); slices.ContainsFunc(left, func(x string) bool { return !strings.Contains(x, "down") }) {
						t.Errorf("%q is still active while the nodes start", left)
					}
				})
				target := Target{Cluster: newSlowMachines(f), Rand: stream(1, 2, 3), holds: newNodeHolds()}
				_, err := must(t, fault).Inject(t.Context(), target)
				if took := time.Since(f.base); !errors.Is(err, refused) || took != 5*s {
					t.Errorf("%v after %v; want the refusal after 5s, when the nodes respond", err, took)
				}
			})
		})
	}
}
