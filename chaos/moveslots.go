package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"nines/bench"
	"nines/internal/humanize"
	"nines/results/measure/shard"
)

const moveSlotsName = "move-slots"

// shardKinds are the faults that change which shard owns a key.
var shardKinds = []kind{
	{
		Name: moveSlotsName, Needs: CanMoveSlots, Example: "move-slots(s1, s2)",
		Usage: []string{"move-slots()", "move-slots(s1, s2)", "move-slots(s1, s2, 100)"},
		Does: "Migrate hash slots between shards. They move one at a time, as with redis-cli --cluster reshard. Slots that hold keys " +
			"move first. If the source runs low on slots, the direction reverses. Another fault may interrupt a migration, which then " +
			"continues with the new primaries. Healing finishes the open slot, and moves none back",
		Params: []Param{
			{"s1", "the source; by default the shard that the target shard stands for", "a shard"},
			{"s2", "the destination; by default a random one", "another shard"},
			{"100", "stop after this many slots; by default slots move until the fault is healed", "1 or more"},
		},
		shape: noTarget, measure: &measure{check: (*call).move, optional: true},
		inject: moveSlots,
		search: Search{Weight: 6, Role: RoleSustained | RoleResharding, Args: (*Draw).TwoShards},
		effect: bench.EffectUnharmed,
	},
}

// A slotMover is a cluster that can move hash slots between its shards.
type slotMover interface {
	NewMigration() shard.Migration
}

// move checks two shards, a number of slots, or both.
func (c *call) move() (a amount) {
	k := c.f.kind
	if _, _, isNumber := numberIn(c.args[0]); len(c.args) > 1 || !isNumber {
		a.from = c.shard(c.next(), k.usage())
		to := c.next()
		if a.to = c.shard(to, k.usage()); a.from == a.to {
			c.fail(to.Pos, "%s is both the source and the destination: want two shards, as in %s", a.to, k.Example)
		}
	}
	if len(c.args) > 0 {
		a.n = c.integer(c.next(), math.MaxInt, "a number of slots", k.usage())
	}
	return a
}

// checkMove checks that the shards of a move exist.
func checkMove(f *fault, shards []group) error {
	switch {
	case len(shards) == 0:
		return shard.ErrNotSharded
	case len(shards) == 1:
		return errors.New("the cluster has 1 shard, so slots cannot move")
	case f.amount.from == "":
		return nil
	}
	_, source := findShard(shards, f.amount.from)
	_, destination := findShard(shards, f.amount.to)
	return cmp.Or(source, destination)
}

const (
	// slotOpenTime is how long a slot stays open before its keys move. The slots of a trial hold so few keys that
	// requests and other faults would otherwise rarely meet an open one.
	slotOpenTime = 20 * time.Millisecond
	// moveRetryInterval is the pause after a step of a migration has failed.
	moveRetryInterval = 100 * time.Millisecond
)

// moveSlots returns when the first slot is open, so that a simultaneous fault interrupts its migration.
func moveSlots(ctx context.Context, t Target, f *fault, _ [][]int) (Injected, error) {
	m := &movingSlots{
		migration: t.Cluster.(slotMover).NewMigration(), shards: shardsOf(t.Cluster), limit: f.amount.n,
		later: t.later, healWait: cmp.Or(max(0, t.LeaderWait), defaultLeaderWait),
	}
	m.from, _ = findShard(m.shards, cmp.Or(f.amount.from, t.shard)) // checkMove has accepted the names
	if f.amount.to != "" {
		m.to, _ = findShard(m.shards, f.amount.to)
	} else {
		m.to = (m.from + 1 + t.Rand.IntN(len(m.shards)-1)) % len(m.shards)
	}
	for _, g := range []group{m.shards[m.from], m.shards[m.to]} {
		names := g.names(t.Cluster.Nodes())
		if in, ok := t.Cluster.(bench.Inspector); ok {
			if l := bench.Leads(in, names); l >= 0 {
				names = names[l : l+1]
			}
		}
		m.nodes = append(m.nodes, names...)
	}
	opened := m.open(ctx)
	m.worker = startWorker(ctx, func(ctx, stopping context.Context) { m.run(ctx, stopping, opened) })
	return m, nil
}

// movingSlots is an active move-slots. A step that fails is a result, because another fault may be the cause.
type movingSlots struct {
	migration shard.Migration
	shards    []group
	from, to  int
	limit     int // 0 for none
	nodes     []string
	worker    *worker
	later     func(finish func(context.Context) error) // see [Target]
	healWait  time.Duration                            // how long healing waits for the open slot, if later is set
	reversed  bool                                     // owned by the worker
	healed    bool
	leftOpen  bool // a slot was still open after healing

	mu          sync.Mutex
	slots, keys int
	back        int // how many of the slots moved from the destination to the source
	failures    int
	first, last error
}

// open starts to move the next slot, and reports whether that succeeded.
func (m *movingSlots) open(ctx context.Context) bool {
	from, to := m.from, m.to
	if m.reversed {
		from, to = to, from
	}
	err := m.migration.Open(ctx, from, to)
	if errors.Is(err, shard.ErrFewSlots) {
		m.reversed = !m.reversed
		err = m.migration.Open(ctx, to, from)
	}
	m.record(0, 0, err)
	return err == nil
}

// run moves slots until it is stopped. It leaves no slot open unless ctx is canceled.
func (m *movingSlots) run(ctx, stopping context.Context, opened bool) {
	for {
		if opened {
			sleep(stopping, slotOpenTime)
		} else {
			sleep(stopping, moveRetryInterval)
		}
		if !m.finish(ctx) || stopping.Err() != nil || m.limit > 0 && m.slots >= m.limit {
			return
		}
		opened = m.open(ctx)
	}
}

// finish retries until no slot is open. It returns false if ctx ends first.
func (m *movingSlots) finish(ctx context.Context) bool {
	for {
		slots, keys, err := m.migration.Finish(ctx)
		m.record(slots, keys, err)
		if err == nil {
			return true
		}
		if !sleep(ctx, moveRetryInterval) {
			return false
		}
	}
}

func (m *movingSlots) record(slots, keys int, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.slots += slots
	m.keys += keys
	if m.reversed {
		m.back += slots
	}
	if err != nil {
		m.failures++
		m.first = cmp.Or(m.first, err)
		m.last = err
	}
}

func (m *movingSlots) Nodes() []string { return slices.Clone(m.nodes) }

// Heal finishes the open slot. Another fault may prevent that for as long as it lasts, so the worker keeps trying
// after healWait, and the schedule waits for it at its end.
func (m *movingSlots) Heal(ctx context.Context) error {
	if m.healed {
		return nil
	}
	m.worker.stop()
	if m.later != nil {
		timeout := time.NewTimer(m.healWait)
		defer timeout.Stop()
		select {
		case <-m.worker.done:
		case <-timeout.C:
			m.leftOpen = true
		case <-ctx.Done():
			m.leftOpen = true
		}
	}
	if m.leftOpen {
		m.later(m.await)
	} else if err := m.await(ctx); err != nil {
		return err
	}
	m.healed = true
	return nil
}

// await waits until no slot is open.
func (m *movingSlots) await(ctx context.Context) error {
	select {
	case <-m.worker.done:
	case <-ctx.Done():
	}
	m.worker.abort()
	<-m.worker.done
	slots, keys, err := m.migration.Finish(ctx) // it does nothing unless the worker gave up
	if err != nil {
		return fmt.Errorf("finish the open slot: %w", cmp.Or(m.last, err))
	}
	m.record(slots, keys, nil)
	return nil
}

func (m *movingSlots) failed() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.leftOpen || m.slots == 0
}

// Evidence returns text such as "moved 212 slots and 340 keys from s1 to s2".
func (m *movingSlots) Evidence() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	var text strings.Builder
	fmt.Fprintf(&text, "moved %s and %s from %s to %s",
		humanize.Count(m.slots, "slot"), humanize.Count(m.keys, "key"), m.shards[m.from].name, m.shards[m.to].name)
	if m.back > 0 {
		fmt.Fprintf(&text, " and back (%s)", humanize.Count(m.back, "slot"))
	}
	if m.failures > 0 {
		fmt.Fprintf(&text, ", with %s (first: %v)", humanize.Count(m.failures, "failed attempt"), m.first)
	}
	if m.leftOpen {
		text.WriteString(", and one slot could not be finished before the fault ended")
	}
	return text.String()
}
