package server

import (
	"context"
	"time"

	"nines/chaos"
)

// siteFaults delegates faults to a site that manages the nodes itself.
type siteFaults struct {
	site    signaller
	product Server
}

// optionalCaps returns the optional faults that the site and the server support with the given number of
// nodes.
func (o siteFaults) optionalCaps(nodes int) (caps chaos.Caps) {
	if _, ok := o.site.(chaos.Replacer); ok && o.Excuse(chaos.CanReplace) == nil {
		caps |= chaos.CanReplace
	}
	if _, ok := o.site.(chaos.Linker); ok && o.Excuse(chaos.CanLink) == nil && nodes > 1 {
		caps |= chaos.CanLink | chaos.CanLead
	}
	if _, ok := o.site.(chaos.Disker); ok && o.Excuse(chaos.CanDisk) == nil {
		caps |= chaos.CanDisk
	}
	if _, ok := o.product.(Transferrer); ok {
		caps |= chaos.CanTransfer
	}
	return caps
}

// Excuse implements [chaos.Excuser].
func (o siteFaults) Excuse(lacks chaos.Caps) error {
	if e, ok := o.site.(chaos.Excuser); ok {
		return e.Excuse(lacks)
	}
	return nil
}

// Refuses implements [chaos.Refuser].
func (o siteFaults) Refuses(kind string) error {
	if r, ok := o.site.(chaos.Refuser); ok {
		return r.Refuses(kind)
	}
	return nil
}

// A podNamer is a site whose nodes are pods.
type podNamer interface {
	PodName(node string) string
}

// PodName returns the name of a node's pod, or the node's own name if it has no pod.
func (o siteFaults) PodName(node string) string {
	if pods, ok := o.site.(podNamer); ok {
		return pods.PodName(node)
	}
	return node
}

// A delayedInjector is a site whose faults take effect some time after they are requested.
type delayedInjector interface {
	Onset(since time.Time) time.Time
}

// Onset returns the last time at which none of the network and disk faults that were requested since the
// given time was in effect. It returns the zero time if the site injects them at once.
func (o siteFaults) Onset(since time.Time) time.Time {
	if site, ok := o.site.(delayedInjector); ok {
		return site.Onset(since)
	}
	return time.Time{}
}

// Distant implements [chaos.Distant].
func (siteFaults) Distant() bool { return true }

// HurtDisk implements [chaos.Disker].
func (o siteFaults) HurtDisk(node string, f chaos.DiskFault) (func() chaos.DiskHarm, error) {
	return o.site.(chaos.Disker).HurtDisk(node, f)
}

// HurtLink implements [chaos.Linker].
func (o siteFaults) HurtLink(from, to string, f chaos.LinkFault) (func() chaos.LinkHarm, error) {
	return o.site.(chaos.Linker).HurtLink(from, to, f)
}

// Hurts implements [chaos.Sufferer].
func (o siteFaults) Hurts() []string {
	if s, ok := o.site.(chaos.Sufferer); ok {
		return s.Hurts()
	}
	return nil
}

// Replace implements [chaos.Replacer].
func (o siteFaults) Replace(ctx context.Context, how chaos.Replacement, nodes []string) (func(context.Context) (string, error), error) {
	return o.site.(chaos.Replacer).Replace(ctx, how, nodes)
}
