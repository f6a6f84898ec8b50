package redis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/host"
	"nines/adapters/server/redis/internal/topology"
	"nines/results/measure/shard"
)

const (
	// keptSlots is how many slots a shard keeps. A primary that loses its last slot becomes another shard's replica.
	keptSlots = 1024
	// migrateBatch is the number of keys in one MIGRATE, as in redis-cli.
	migrateBatch = 10
	// migrateTimeout is how long MIGRATE may wait for the destination. The source serves no request meanwhile.
	migrateTimeout = time.Second
	// migrationStepTimeout is the timeout of one command. Valkey's SETSLOT waits up to 2 s for the replicas.
	migrationStepTimeout = 3 * time.Second
)

// NewMigration returns a migration that sends the commands of redis-cli --cluster reshard.
func (s *clusterServer) NewMigration(leader func(shard int) (host.Place, bool)) shard.Migration {
	m := &migration{server: s, leader: leader, slot: noSlot}
	s.resharded.Do(func() { s.calls.Go(func() { m.keepReplicas(s.client.ctx) }) })
	return m
}

// A migration moves one slot at a time. It keeps nothing about the nodes between its steps, so the same steps repair
// a slot after a failover, as redis-cli --cluster fix would.
type migration struct {
	server   *clusterServer
	leader   func(shard int) (host.Place, bool)
	slot     int // the open slot, or noSlot
	from, to int
	opened   int
}

// A clusterNode is a node with its own view of the cluster.
type clusterNode struct {
	topology.Node
	name   string
	client *goredis.Client
	view   topology.View
}

// Open implements [shard.Migration]. Only one slot of the cluster is open at a time, as with redis-cli: two
// destinations that raise their epochs at once can undo each other's claims.
func (m *migration) Open(ctx context.Context, from, to int) error {
	wait, cancel := context.WithTimeout(ctx, migrationStepTimeout)
	defer cancel()
	select {
	case m.server.openSlot <- struct{}{}:
	case <-wait.Done():
		return errors.New("another migration has a slot open")
	}
	m.from, m.to = from, to
	source, destination, err := m.primaries(ctx)
	if err == nil {
		m.slot, err = m.choose(ctx, source)
	}
	if err != nil {
		<-m.server.openSlot
		return err
	}
	m.opened++
	return m.mark(ctx, source, destination)
}

// choose returns the slot of a random key, or any slot of a source without keys. There are few probe keys among the
// others, so the second slot is that of the source's first probe key.
func (m *migration) choose(ctx context.Context, source clusterNode) (int, error) {
	owned := 0
	for _, r := range source.Slots {
		owned += r.Last - r.First + 1
	}
	if owned <= keptSlots {
		return noSlot, shard.ErrFewSlots
	}
	reply, err := source.do(ctx, "randomkey")
	if err != nil {
		return noSlot, err
	}
	key, _ := reply.Val().(string)
	if m.opened == 1 {
		key = keyName(m.server.keys, shard.NewProbeKeys(0, m.server.ShardMap).Key(m.from))
	}
	if slot := topology.Slot(key); key != "" && source.owns(slot) {
		return slot, nil
	}
	return source.Slots[0].First, nil
}

// mark makes the destination accept the slot's keys, and the source redirect requests for those that it lacks.
func (m *migration) mark(ctx context.Context, source, destination clusterNode) error {
	// A node ignores the claims of a slot that it imports, so it has missed any failover of the source.
	if known, _ := destination.view.Find(source.ID); source.owns(m.slot) && !(clusterNode{Node: known}).owns(m.slot) {
		if err := destination.setSlot(ctx, m.slot, "node", source); err != nil {
			return err
		}
	}
	if err := destination.setSlot(ctx, m.slot, "importing", source); err != nil {
		return err
	}
	if !source.owns(m.slot) { // it has heard a claim that the destination has lost in a failover
		return nil
	}
	return source.setSlot(ctx, m.slot, "migrating", destination)
}

// Finish implements [shard.Migration].
func (m *migration) Finish(ctx context.Context) (slots, keys int, err error) {
	if m.slot == noSlot {
		return 0, 0, nil
	}
	source, destination, err := m.primaries(ctx)
	if err != nil {
		return 0, 0, err
	}
	// Once the destination owns the slot, any keys on the source are stale, and must not replace its own.
	if !destination.owns(m.slot) {
		if err := m.mark(ctx, source, destination); err != nil {
			return 0, 0, err
		}
		if keys, err = m.moveKeys(ctx, source, destination); err != nil {
			return 0, keys, err
		}
		if err := destination.setSlot(ctx, m.slot, "node", destination); err != nil {
			return 0, keys, err
		}
	}
	if err := source.setSlot(ctx, m.slot, "node", destination); err != nil {
		return 0, keys, err
	}
	m.announce(ctx, destination)
	m.slot = noSlot
	<-m.server.openSlot
	return 1, keys, nil
}

// moveKeys moves the keys of the open slot, and returns their number.
func (m *migration) moveKeys(ctx context.Context, source, destination clusterNode) (moved int, err error) {
	address, _ := source.view.Find(destination.ID) // primaries has found it
	command := []any{"migrate", address.IP, address.Port, "", 0, migrateTimeout.Milliseconds()}
	if password := m.server.Password; password != "" {
		command = append(command, "auth", password)
	}
	for source.owns(m.slot) {
		reply, err := source.do(ctx, "cluster", "getkeysinslot", m.slot, migrateBatch)
		keys, _ := reply.Val().([]any)
		if err != nil || len(keys) == 0 {
			return moved, err
		}
		_, err = source.do(ctx, slices.Concat(command, []any{"keys"}, keys)...)
		if isBusyKey(err) {
			// An interrupted migration has left a key on both nodes. Clients have used the source's copy since.
			// REPLACE is not the default, because a paused source may execute a command long after its failover.
			_, err = source.do(ctx, slices.Concat(command, []any{"replace", "keys"}, keys)...)
		}
		if err != nil {
			return moved, err
		}
		moved += len(keys)
	}
	return moved, nil
}

// isBusyKey reports whether MIGRATE failed because the destination has one of the keys.
func isBusyKey(err error) bool { return isErrorReply(err) && strings.Contains(err.Error(), "BUSYKEY") }

// announce tells the primaries of the other shards the slot's new owner. Any that miss it learn it from the owner.
func (m *migration) announce(ctx context.Context, owner clusterNode) {
	for i := range m.server.ShardMap().Shards {
		if at, ok := m.leader(i); ok && i != m.from && i != m.to {
			other := clusterNode{name: at.Name, client: m.server.node(at)}
			_ = other.setSlot(ctx, m.slot, "node", owner)
		}
	}
}

// primaries returns both ends of the migration, if each knows the other's current role and epoch. That excludes a
// deposed primary, whose keys are stale.
func (m *migration) primaries(ctx context.Context) (source, destination clusterNode, err error) {
	if source, err = m.primaryOf(ctx, m.from); err != nil {
		return source, destination, err
	}
	if destination, err = m.primaryOf(ctx, m.to); err != nil {
		return source, destination, err
	}
	return source, destination, cmp.Or(source.knows(destination), destination.knows(source))
}

func (m *migration) primaryOf(ctx context.Context, index int) (clusterNode, error) {
	at, ok := m.leader(index)
	if !ok {
		return clusterNode{}, fmt.Errorf("%s has no primary", m.server.ShardMap().Shards[index].Name)
	}
	p, err := m.server.query(ctx, at)
	if err == nil && p.Primary != "" {
		err = fmt.Errorf("%s is no longer a primary", p.name)
	}
	return p, err
}

func (s *clusterServer) query(ctx context.Context, at host.Place) (clusterNode, error) {
	p := clusterNode{name: at.Name, client: s.node(at)}
	reply, err := p.do(ctx, "cluster", "nodes")
	if err != nil {
		return p, err
	}
	text, _ := reply.Val().(string)
	if p.view, err = topology.Parse(text); err != nil {
		return p, fmt.Errorf("%s: %w", p.name, err)
	}
	p.Node = p.view.Self()
	return p, nil
}

func (p clusterNode) knows(other clusterNode) error {
	n, ok := p.view.Find(other.ID)
	switch {
	case !ok || n.Suspect:
		return fmt.Errorf("%s cannot reach %s", p.name, other.name)
	case n.Primary != "" || n.Epoch != other.Epoch || len(n.Slots) == 0:
		return fmt.Errorf("%s and %s disagree about the configuration", p.name, other.name)
	}
	return nil
}

func (p clusterNode) owns(slot int) bool {
	return slices.ContainsFunc(p.Slots, func(r topology.Range) bool { return r.First <= slot && slot <= r.Last })
}

func (p clusterNode) setSlot(ctx context.Context, slot int, state string, other clusterNode) error {
	_, err := p.do(ctx, "cluster", "setslot", slot, state, other.ID)
	return err
}

// do sends a command. A nil reply is no error.
func (p clusterNode) do(ctx context.Context, command ...any) (*goredis.Cmd, error) {
	ctx, cancel := context.WithTimeout(ctx, migrationStepTimeout)
	defer cancel()
	reply := p.client.Do(ctx, command...)
	if err := reply.Err(); err != nil && !errors.Is(err, goredis.Nil) {
		return reply, fmt.Errorf("%s: %w", p.name, err)
	}
	return reply, nil
}
