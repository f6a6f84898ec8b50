package chaos

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/results"
	"nines/results/measure/shard"
	"nines/testbed/support/golden"
)

// fakeMigration moves slots of two keys each, while the leaders of both shards are up.
type fakeMigration struct {
	cluster  *sharded
	owned    []int // slots, by shard
	open     bool
	from, to int
	stuck    bool // no slot can be finished
}

func (m *fakeMigration) reachable() error {
	for _, i := range []int{m.from, m.to} {
		if leader := m.cluster.leaders[i]; !m.cluster.Status(leader).Up {
			return errors.New(leader + " is down")
		}
	}
	return nil
}

func (m *fakeMigration) Open(_ context.Context, from, to int) error {
	if m.open {
		panic("a slot is still open")
	}
	if m.owned[from] <= 900 {
		return shard.ErrFewSlots
	}
	m.from, m.to = from, to
	err := m.reachable()
	m.open = err == nil
	return err
}

func (m *fakeMigration) Finish(context.Context) (slots, keys int, err error) {
	if !m.open {
		return 0, 0, nil
	}
	if m.stuck {
		return 0, 0, errors.New("refused")
	}
	if err := m.reachable(); err != nil {
		return 0, 0, err
	}
	m.open = false
	m.owned[m.from]--
	m.owned[m.to]++
	return 1, 2, nil
}

func TestMoveSlots(t *testing.T) {
	messages := golden.Open(t)
	const period = 990 * time.Millisecond // 49.5 times slotOpenTime
	for _, c := range []struct {
		name   string
		steps  []Step
		owned  string
		failed bool
	}{
		{"until healed", []Step{{For: period, Fault: must(t, "move-slots(s1, s2)")}}, "[950 1050 1000]", false},
		{"a number of slots", []Step{{For: period, Fault: must(t, "move-slots(s2, s1, 7)")}}, "[1007 993 1000]", false},
		{"there and back", []Step{{For: 10 * s, Fault: must(t, "move-slots(s1, s2, 130)")}}, "[930 1070 1000]", false},
		{"from the default shard", []Step{{For: period, Fault: must(t, "kill(leader) + move-slots(1)")}}, "[999 ", false},
		{"outlasted by another fault", []Step{
			{For: period, Fault: must(t, "move-slots(s1, s2)")},
			{At: 30 * time.Millisecond, For: 50 * s, Fault: must(t, "kill(leader(s2))")},
		}, "[998 1002 1000]", true},
		{"prevented by another fault", []Step{
			{At: s, For: period, Fault: must(t, "move-slots(s1, s2)")},
			{For: 3 * s, Fault: must(t, "kill(leader(s2))")},
		}, "[1000 1000 1000]", true},
	} {
		synctest.Test(t, func(t *testing.T) {
			cluster := newSharded()
			for _, v := range cluster.run(t, 1, c.steps...) {
				if v.Error != "" || v.Step == 0 && v.Failed != c.failed {
					t.Errorf("%s: %+v", c.name, v)
				}
				if v.Step == 0 {
					messages.Check(t, c.name, v.Evidence)
				}
			}
			if m := cluster.migration; m.open || !strings.HasPrefix(fmt.Sprint(m.owned), c.owned) {
				t.Errorf("%s: the shards own %v slots, want %s; a slot is open: %t", c.name, m.owned, c.owned, m.open)
			}
		})
	}
}

// The final reads would mistake the keys of an open slot for lost.
func TestSlotThatStaysOpenIsNotHealed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newSharded()
		c.migration.stuck = true
		steps := []Step{{For: s, Fault: must(t, "move-slots()")}}
		_, err := Run(t.Context(), Config{Cluster: c, Base: c.base, Steps: steps, Duration: 60 * s})
		if !errors.Is(err, results.NotHealed) {
			t.Errorf("got %v", err)
		}
	})
}
