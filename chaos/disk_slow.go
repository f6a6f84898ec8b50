package chaos

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"nines/internal/humanize"
)

// injectSlowDisk returns an injector for disk faults that only add latency.
func injectSlowDisk(spec func(amount) DiskFault) func(context.Context, Target, *fault, [][]int) (Injected, error) {
	return func(ctx context.Context, t Target, f *fault, on [][]int) (Injected, error) {
		nodes := t.Cluster.Nodes()
		s := &slowedDisks{cluster: t.Cluster, spec: spec(f.amount)}
		for _, i := range on[0] {
			heal, err := t.Cluster.(Disker).HurtDisk(nodes[i], s.spec)
			if err != nil {
				return nil, errors.Join(fmt.Errorf("%s %s: %w", f.kind.Name, nodes[i], err), s.Heal(ctx))
			}
			s.nodes = append(s.nodes, nodes[i])
			s.heal = append(s.heal, heal)
		}
		return s, nil
	}
}

// slowedDisks is an active fault that slows or stalls the disks of some nodes.
type slowedDisks struct {
	cluster   any
	spec      DiskFault
	nodes     []string
	heal      []func() DiskHarm
	healed    bool
	confirmed bool // the cluster confirmed that the fault was active
	total     DiskHarm
	affected  int // nodes with at least one slowed fsync
}

func (s *slowedDisks) Nodes() []string { return s.nodes }

func (s *slowedDisks) Heal(context.Context) error {
	if s.healed {
		return nil
	}
	s.healed = true
	var faults []string
	for _, n := range s.nodes {
		faults = append(faults, fmt.Sprintf("disk of %s (%v)", n, s.spec))
	}
	s.confirmed = allActive(s.cluster, faults)
	for _, heal := range slices.Backward(s.heal) {
		harm := heal()
		s.total.Syncs += harm.Syncs
		s.total.Added += harm.Added
		s.total.Uncounted = s.total.Uncounted || harm.Uncounted
		if harm.Syncs > 0 {
			s.affected++
		}
	}
	return nil
}

// Evidence returns text such as "312 fsyncs of 1 node slowed by 20ms, 6.24 s in total".
func (s *slowedDisks) Evidence() string {
	did, was := fmt.Sprintf("slowed by %v", s.spec.SyncDelay), fmt.Sprintf("slowed by %v", s.spec.SyncDelay)
	if s.spec.Stall {
		did, was = "blocked", "stalled"
	}
	nodes := humanize.Count(len(s.nodes), "node")
	switch {
	case s.total.Syncs > 0:
	case s.confirmed && s.total.Uncounted:
		return fmt.Sprintf("the disk of %s was %s; fsyncs were not counted", nodes, was)
	case s.confirmed:
		return fmt.Sprintf("the disk of %s was %s, but there was no fsync", nodes, was)
	default:
		return ""
	}
	if s.affected < len(s.nodes) {
		nodes = fmt.Sprintf("%d of %s", s.affected, nodes)
	}
	syncs := "1 fsync"
	if s.total.Syncs > 1 {
		syncs = thousands(s.total.Syncs) + " fsyncs"
	}
	return fmt.Sprintf("%s of %s %s, %s in total", syncs, nodes, did, humanize.Took(s.total.Added))
}
