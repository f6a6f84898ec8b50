package footprint

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"nines/testbed/support/golden"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestByPrefixSelectsOnlyOurKeys(t *testing.T) {
	ours, mixed := NewPrefix(), NewPrefix()
	got := ByPrefix([]string{
		ours + "4000000000000000", ours + "0000000000000001", ours + "0000000000000001",
		mixed + "0000000000000001", mixed + "config",
		"nines/measurements/0000000000000001", "nines/etcd-1/0000000000000001", "nines/", "nines_MEASUREMENTS/0000000000000001", "x" + ours + "0000000000000001",
	})
	if want := []string{ours + "0000000000000001", ours + "4000000000000000"}; len(got) != 1 || !slices.Equal(got[ours], want) {
		t.Errorf("got %v, want only %v", got, want)
	}
	if AreKeys(nil) || AreKeys([]string{"0000000000000001", "config"}) || !AreKeys([]string{"400000000000000a"}) {
		t.Error("AreKeys must accept only a list of our keys that is not empty")
	}
}

func TestLeftovers(t *testing.T) {
	dead, paused, overwritten, growing, late := NewPrefix(), NewPrefix(), NewPrefix(), NewPrefix(), NewPrefix()
	defer Claim(paused)()
	Claim(dead)()
	round := 0
	list := func(context.Context) ([]Data, error) {
		round++
		all := []Data{
			{Prefix: dead, Name: "dead"}, {Prefix: paused, Name: "paused"}, {Prefix: overwritten, Name: "overwritten", Version: fmt.Sprint(round)},
			{Prefix: growing, Name: "growing", Keys: round}, {Prefix: late, Name: "late"},
		}
		return all[:3+round], nil
	}
	left, inUse, err := Leftovers(t.Context(), list, time.Millisecond, func() {})
	want := 1
	if runtime.GOOS != "linux" { // only on Linux is a paused owner of a prefix detected
		want = 2
	}
	if err != nil || len(left) != want || left[0].Name != "dead" || len(inUse) != 5-want {
		t.Errorf("left %v, in use %v, error %v", left, inUse, err)
	}
}

type meters []Meter

func (m meters) Meters() []Meter { return m }

func newGuard(t *testing.T, cluster meters, v Volume) (*Guard, error) {
	g := &Guard{Brake: Arm(cluster)}
	return g, g.ReadQuota(t.Context(), cluster, v)
}

// TestGuard lets one node grow by 1% of its quota per second, while another is unreachable.
func TestGuard(t *testing.T) {
	for _, c := range []struct{ start, stop int64 }{{10, 40}, {70, 80}, {79, 80}, {80, 80}, {95, 95}} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			g, err := newGuard(t, meters{
				func(context.Context) (Usage, error) { return Usage{}, errors.New("down") },
				func(context.Context) (Usage, error) {
					return Usage{Used: c.start + int64(time.Since(began)/time.Second), Limit: 100}, nil
				},
			}, Volume{})
			if refused := c.start >= 80; refused != (err != nil) {
				t.Errorf("at %d%%: %v", c.start, err)
			}
			if err == nil {
				err = g.Wait(t.Context())
			}
			if full := new(QuotaError); !errors.As(err, &full) || full.Used != c.stop {
				t.Errorf("from %d%%: %v, want a stop at %d", c.start, err, c.stop)
			}
		})
	}
}

// TestGuardWithoutReadings checks that writes stop in time if an overloaded cluster no longer responds.
func TestGuardWithoutReadings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		g, err := newGuard(t, meters{func(ctx context.Context) (Usage, error) {
			if time.Since(began) > 0 {
				<-ctx.Done()
			}
			return Usage{Used: 200, Limit: 1000}, ctx.Err()
		}}, Volume{Record: 10, Revisions: true, Rate: 1})
		if err != nil {
			t.Fatal(err)
		}
		if err := g.Wait(t.Context()); err == nil || time.Since(began) != time.Minute {
			t.Errorf("after %v: %v; want a stop after 600 bytes", time.Since(began), err)
		}
	})
}

func TestVolume(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]struct {
		Volume
		numbers string
	}{
		"fixed keys": {Volume{Cost{92, false}, 50, 0, 3, 0, 8, 0}, "50 3 300"},
		"new keys":   {Volume{Cost{92, false}, 50, 50, 3, 0, 8, 0}, "50 180000 18"},
		"revisions":  {Volume{Cost{92, true}, 50, 0, 3, 0, 8, 0}, "50 18"},
		"a queue":    {Volume{Rate: 50, Queue: 2e6}, "50 2"},
	} {
		messages.Check(t, name, c.String())
		numbers := strings.Join(regexp.MustCompile(`\d+`).FindAllString(c.String(), -1), " ")
		if numbers != c.numbers || c.Negligible() != (name == "fixed keys") {
			t.Errorf("%s: %q, negligible: %t; want the numbers %s", name, c.String(), c.Negligible(), c.numbers)
		}
	}
}

// TestGuardThatCannotRead takes the permission away at the start, or later, from one of two nodes.
func TestGuardThatCannotRead(t *testing.T) {
	for _, lostAfter := range []time.Duration{0, 10 * time.Second} {
		for _, accept := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				began, denials := time.Now(), 0
				unlimited := func(context.Context) (Usage, error) { return Usage{}, nil }
				cluster := meters{unlimited, func(context.Context) (Usage, error) {
					if time.Since(began) < lostAfter {
						return Usage{}, nil
					}
					denials++
					return Usage{}, &UnknownQuotaError{"NOPERM", "grant it"}
				}}
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				g := &Guard{Brake: Arm(cluster), AcceptUnknown: accept}
				err := g.ReadQuota(ctx, cluster, Volume{})
				if err == nil {
					err = g.Wait(ctx)
				}
				refused := errors.As(err, new(*UnknownQuotaError)) && time.Since(began) == lostAfter
				if refused == accept || accept && err != nil || denials != 1 {
					t.Errorf("lost after %v, accepted %t: %v after %v and %d denials", lostAfter, accept, err, time.Since(began), denials)
				}
			})
		}
	}
}

// A cluster that is down is no reason to stop. One that takes writes and fails every reading is.
func TestGuardThatWasNeverRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		g, err := newGuard(t, meters{func(context.Context) (Usage, error) { return Usage{}, errors.New("EOF") }}, Volume{Record: 1024})
		if err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(time.Hour, func() { g.Brake.acknowledged.Add(16) })
		if err := g.Wait(t.Context()); !errors.As(err, new(*UnknownQuotaError)) || time.Since(began).Round(time.Second) != time.Hour {
			t.Errorf("after %v: %v; want a stop soon after the writes", time.Since(began), err)
		}
	})
}

func TestGuardStopsAtAnEviction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		g, err := newGuard(t, meters{func(context.Context) (Usage, error) {
			return Usage{Used: 1, Limit: 100, Evicted: 7 + int64(time.Since(began)/time.Minute)}, nil
		}}, Volume{})
		if err != nil {
			t.Fatal(err)
		}
		if err := g.Wait(t.Context()); !errors.As(err, new(*FullError)) || g.Brake.Err() == nil || time.Since(began) != time.Minute {
			t.Errorf("after %v: %v; want a stop at the first new eviction", time.Since(began), err)
		}
	})
}

// A preload can fill a small quota between two readings.
func TestGuardRefusesABurstThatDoesNotFit(t *testing.T) {
	half := meters{func(context.Context) (Usage, error) { return Usage{Used: 500, Limit: 1000}, nil }}
	for v, refused := range map[Volume]bool{
		{Keys: 400, Unpaced: 400, ValueSize: 1}: true, {Keys: 200, Unpaced: 400, ValueSize: 1}: false,
		{Keys: 400, Rate: 1000, ValueSize: 1}: true, {Keys: 400, Rate: 10, ValueSize: 1}: false,
	} {
		if _, err := newGuard(t, half, v); (err != nil) != refused {
			t.Errorf("%#v: %v, want a refusal: %t", v, err, refused)
		}
	}
}
