package declared

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"nines/adapters/disk"
	"nines/adapters/link"
	"nines/adapters/replica"
	"nines/bench"
	"nines/chaos"
	"nines/results/measure/faultexpr"
)

// resourceUse records which parts of their Env the nodes of a trial have used. A fault of an unused part would otherwise
// count as one that the system survived without downtime.
type resourceUse struct {
	readClock, madeTicker, sent, sentAppender atomic.Bool

	mu            sync.Mutex
	stores        map[string]*disk.Store // the latest of each node
	wrote, synced bool
}

// track returns an Env whose clock and link record their use.
func (u *resourceUse) track(env replica.Env) replica.Env {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.readStores()
	if u.stores == nil {
		u.stores = make(map[string]*disk.Store)
	}
	u.stores[env.ID] = env.Disk
	env.Link = trackedPort{env.Link, u}
	if env.Agenda == nil {
		env.Clock = trackedClock{env.Clock, u}
	} else { // such a node needs the host's own type of clock, which drives its timers
		set(&u.readClock)
	}
	return env
}

// readStores notes the use of the disks so far. u.mu must be held.
func (u *resourceUse) readStores() {
	for _, store := range u.stores {
		wrote, synced := store.Used()
		u.wrote = u.wrote || wrote
		u.synced = u.synced || synced
	}
}

// set writes a flag only once, so that the CPUs can keep it cached.
func set(flag *atomic.Bool) {
	if !flag.Load() {
		flag.Store(true)
	}
}

type trackedPort struct {
	replica.Port
	use *resourceUse
}

// Send implements [replica.Port].
func (p trackedPort) Send(to string, payload any, size int) {
	set(&p.use.sent)
	if _, ok := payload.(link.Appender); ok {
		set(&p.use.sentAppender)
	}
	p.Port.Send(to, payload, size)
}

type trackedClock struct {
	clock replica.Clock
	use   *resourceUse
}

// Now implements [replica.Clock].
func (c trackedClock) Now() time.Time {
	set(&c.use.readClock)
	return c.clock.Now()
}

// NewTicker implements [replica.Clock].
func (c trackedClock) NewTicker(d time.Duration) (<-chan time.Time, func()) {
	set(&c.use.madeTicker)
	return c.clock.NewTicker(d)
}

// markIneffective marks the injections as not applicable that acted only on what no node used in the whole trial.
func (u *resourceUse) markIneffective(injections []bench.Interval) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.readStores()
	for i, v := range injections {
		hadOtherEffects := len(v.Down) > 0 || v.Staged != 0
		if v.NA != "" || hadOtherEffects {
			continue
		}
		if reason := u.whyNotApplicable(&v); reason != "" {
			injections[i] = bench.Interval{
				Step: v.Step, Fault: v.Fault, For: v.For, NA: reason, Start: v.Start, Injected: v.Start, HealFrom: v.Start, End: v.Start,
			}
		}
	}
}

// whyNotApplicable considers every stage of a sequence, and of a choice only what was picked.
func (u *resourceUse) whyNotApplicable(v *bench.Interval) string {
	var kinds []string
	for _, c := range faultexpr.Calls(faultexpr.Resolve(v.Fault, v.Picked)) {
		kinds = append(kinds, c.Kind)
	}
	return u.whyIneffective(kinds)
}

// whyIneffective returns why none of the kinds of fault can affect the nodes, or "" if one can.
func (u *resourceUse) whyIneffective(kinds []string) (reason string) {
	for _, kind := range chaos.Kinds() {
		role := kind.Traits().Search.Role
		if !slices.Contains(kinds, kind.Name) || role&chaos.RoleModifier != 0 {
			continue
		}
		needs := func(caps chaos.Caps) bool { return kind.Needs&caps != 0 }
		switch {
		case needs(chaos.CanSkew) && !u.readClock.Load():
			reason = "the nodes never read the time from Env.Clock"
		case needs(chaos.CanDrift) && !u.readClock.Load() && !u.madeTicker.Load():
			reason = "the nodes never used Env.Clock"
		case needs(chaos.CanDisk) && !u.wrote:
			reason = "the nodes never wrote to Env.Disk"
		case role&chaos.RoleFsync != 0 && !u.synced:
			reason = "the nodes never fsynced Env.Disk"
		case needs(chaos.CanLink|chaos.CanLead) && !u.sent.Load():
			reason = "the nodes never sent a message through Env.Link"
		case needs(chaos.CanAppend) && !u.sentAppender.Load():
			reason = "no message of the nodes has an Appends method"
		default:
			return ""
		}
	}
	return reason
}
