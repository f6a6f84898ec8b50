package chaos

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/internal/humanize"
)

// injectDiskFailure returns an injector for disk faults that stop a node. The node is kept from
// restarting while the fault is active, because it could not start on such a disk.
func injectDiskFailure(spec func(Target, amount) DiskFault) func(context.Context, Target, *fault, [][]int) (Injected, error) {
	return func(ctx context.Context, t Target, f *fault, on [][]int) (Injected, error) {
		killer, ok := t.Cluster.(Killer)
		if !ok {
			return nil, fmt.Errorf("%s: the cluster cannot restart a node", f.kind.Name)
		}
		b := &failedDisks{kind: f.kind.Name, killer: killer, holds: t.holds}
		if f.kind.Name == diskFullName {
			b.supervisor, _ = t.Cluster.(supervisor)
			if _, ok := t.Cluster.(Crasher); ok && b.supervisor == nil { // crash the node instead of cutting its power, because a full disk loses no unsynced writes
				b.killer = t.crasher()
			}
		}
		for _, n := range nodeNamesOf(t.Cluster.Nodes(), on)[0] {
			err := t.holds.preventStart(ctx, n)
			if err != nil {
				return b, fmt.Errorf("%s %s: %w", b.kind, n, err)
			}
			d := &failedDisk{node: n, since: time.Now()}
			b.disks = append(b.disks, d)
			d.heal, err = t.Cluster.(Disker).HurtDisk(n, spec(t, f.amount))
			if err != nil {
				d.heal = func() DiskHarm { return DiskHarm{} }
				return b, fmt.Errorf("%s %s: %w", b.kind, n, err)
			}
		}
		return b, nil
	}
}

// A supervisor is a cluster whose nodes may survive a full disk.
type supervisor interface {
	// RestartExited restarts those processes of a running node that have exited by themselves, and
	// reports whether there were any.
	RestartExited(node string) (bool, error)
}

// failedDisks is an active disk failure on one or more nodes.
type failedDisks struct {
	startingNodes
	kind   string
	killer Killer
	holds  *nodeHolds
	disks  []*failedDisk

	supervisor supervisor // if nil, a node that hit a disk error is stopped by killer, and restarted
}

type failedDisk struct {
	node      string
	since     time.Time
	heal      func() DiskHarm
	healed    bool // the disk is healed, and harm is set
	harm      DiskHarm
	lasted    time.Duration
	released  bool
	restarted bool
	survived  bool // the node survived the fault: none of its processes exited
}

func (b *failedDisks) Nodes() []string {
	var nodes []string
	for _, d := range b.disks {
		nodes = append(nodes, d.node)
	}
	return nodes
}

// Heal heals the disks and restarts what the disk errors stopped. Without a supervisor that is the whole
// node, whose store stays closed after an error.
func (b *failedDisks) Heal(ctx context.Context) error {
	var errs []error
	for _, d := range slices.Backward(b.disks) {
		if d.healed {
			continue
		}
		d.harm, d.lasted, d.healed = d.heal(), time.Since(d.since), true
		if b.died(d) && len(b.disks) > 1 { // a restart may wait for its node if a majority seems to be running
			_ = b.holds.stop(ctx, b.killer, d.node) // release tries again, and reports the error
		}
	}
	for _, d := range slices.Backward(b.disks) {
		if d.released {
			continue
		}
		if err := b.release(ctx, d); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", b.kind, err))
		}
	}
	return errors.Join(errs...)
}

func (b *failedDisks) died(d *failedDisk) bool { return b.supervisor == nil && d.harm.Failed > 0 }

// release brings back a node whose disk is healed.
func (b *failedDisks) release(ctx context.Context, d *failedDisk) error {
	if b.supervisor != nil && !b.holds.isDown(ctx, d.node) {
		restarted, err := b.supervisor.RestartExited(d.node)
		if d.restarted = d.restarted || restarted; err != nil {
			return err
		}
		d.survived = !d.restarted
	}
	end, err := b.holds.release(ctx, b.killer, d.node, b.died(d))
	b.track(end)
	d.released, d.restarted = err == nil, d.restarted || end.started
	return err
}

// Evidence returns text such as "n2 hit 1 disk error, and was restarted after 4.00 s". One affected node
// is enough: once a majority has stopped, the others may have nothing to write.
func (b *failedDisks) Evidence() string {
	var all []string
	affected := false
	for _, d := range b.disks {
		did := d.describe()
		if !d.released || len(b.starting) > 0 {
			return ""
		}
		if did == "" {
			all = append(all, d.node+" hit no disk error")
			continue
		}
		affected = true
		end := "was restarted after"
		if d.survived {
			end = "was still running after"
		} else if !d.restarted {
			end = "was still held down by another fault after"
		}
		all = append(all, fmt.Sprintf("%s %s, and %s %s", d.node, did, end, humanize.Took(d.lasted)))
	}
	if !affected {
		return ""
	}
	return strings.Join(all, "; ")
}

// describe says what happened to the node, or returns "" if nothing did.
func (d *failedDisk) describe() string {
	switch h := d.harm; {
	case h.Torn > 0:
		return fmt.Sprintf("lost power with %s unsynced bytes, of which %s reached its disk", thousands(h.Torn), thousands(h.Kept))
	case h.Failed > 0:
		return fmt.Sprintf("hit %s", humanize.Count(int(h.Failed), "disk error"))
	}
	return ""
}
