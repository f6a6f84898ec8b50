package chaos

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"nines/internal/humanize"
)

// linkFaults tracks the links that one fault affects, and the messages that it dropped or delayed on
// each.
type linkFaults struct {
	linker    Linker
	names     []string
	active    []linkFault       // oldest first
	harm      map[link]LinkHarm // effects of the healed link faults
	cuts      []cutLink         // periods of the healed cuts
	confirmed LinkFault         // a fault that the cluster confirmed as active, or zero
	uncounted bool              // the cluster does not count effects
}

type linkFault struct {
	link
	LinkFault
	since time.Time
	heal  func() LinkHarm
}

// A phase is one step of a network fault: it heals some links and injects a fault into others.
type phase struct {
	heal   []link // links to heal before the new faults are injected
	inject []link
	fault  LinkFault // applied to the links in inject
}

// apply starts a phase.
func (w *linkFaults) apply(t phase) error {
	w.confirm()
	var healed []linkFault
	for _, x := range t.heal {
		if i := slices.IndexFunc(w.active, func(o linkFault) bool { return o.link == x }); i >= 0 {
			healed = append(healed, w.active[i])
			w.active = slices.Delete(w.active, i, i+1)
		}
	}
	w.healLinks(healed)
	heals := make([]func() LinkHarm, len(t.inject))
	err := w.forEach(len(t.inject), func(i int) error {
		from, to := w.names[t.inject[i].from], w.names[t.inject[i].to]
		heal, err := w.linker.HurtLink(from, to, t.fault)
		if err != nil {
			return fmt.Errorf("link %s -> %s: %w", from, to, err)
		}
		heals[i] = heal
		return nil
	})
	now := time.Now() // one timestamp for all, taken when the last link is cut
	for i, heal := range heals {
		if heal != nil {
			w.active = append(w.active, linkFault{t.inject[i], t.fault, now, heal})
		}
	}
	return err
}

// forEach calls do for n links and returns the first error. The calls are concurrent for a [Distant]
// linker. Otherwise they run in order, so that a seed is reproducible, and stop at the first error.
func (w *linkFaults) forEach(n int, do func(i int) error) error {
	d, ok := w.linker.(Distant)
	errs := make([]error, n)
	var all sync.WaitGroup
	for i := range n {
		if ok && d.Distant() {
			all.Go(func() { errs[i] = do(i) })
		} else if errs[i] = do(i); errs[i] != nil {
			break
		}
	}
	all.Wait()
	return cmp.Or(errs...)
}

func (w *linkFaults) healAll() {
	w.confirm()
	slices.Reverse(w.active)
	w.healLinks(w.active)
	w.active = nil
}

// healLinks heals the given link faults and records their effects.
func (w *linkFaults) healLinks(faults []linkFault) {
	began := time.Now()
	did := make([]LinkHarm, len(faults))
	_ = w.forEach(len(faults), func(i int) error { did[i] = faults[i].heal(); return nil })
	for i, o := range faults {
		if o.blocksAll() && began.After(o.since) {
			w.cuts = append(w.cuts, cutLink{o.link, o.since, began})
		}
		w.count(o.link, did[i])
	}
}

// count adds to a link's totals.
func (w *linkFaults) count(x link, now LinkHarm) {
	w.uncounted = w.uncounted || now.Uncounted
	w.harm[x] = w.harm[x].Plus(now)
}

// Plus returns the sums of the counts. It is an implementation detail of nines.
func (h LinkHarm) Plus(more LinkHarm) LinkHarm {
	return LinkHarm{
		Dropped:    h.Dropped + more.Dropped,
		Delayed:    h.Delayed + more.Delayed,
		Duplicated: h.Duplicated + more.Duplicated,
		Reordered:  h.Reordered + more.Reordered,
		Broken:     h.Broken + more.Broken,
		Appends:    h.Appends + more.Appends,
	}
}

// confirm asks the cluster whether the injected link faults are active, unless it has already confirmed
// that once.
func (w *linkFaults) confirm() {
	if w.confirmed != (LinkFault{}) || len(w.active) == 0 {
		return
	}
	var faults []string
	for _, o := range w.active {
		faults = append(faults, fmt.Sprintf("link %s -> %s (%v)", w.names[o.from], w.names[o.to], o.LinkFault))
	}
	if allActive(w.linker, faults) {
		w.confirmed = w.active[0].LinkFault
	}
}

// describe returns text such as "1,204 messages dropped on 3 of 4 links" or "cut: 2 links, on which no
// message was sent", or "" if there is no evidence of an effect. All links must be healed.
func (w *linkFaults) describe() string {
	var total LinkHarm
	affected := 0
	for _, h := range w.harm {
		total = total.Plus(h)
		if h != (LinkHarm{}) {
			affected++
		}
	}
	var did []string
	for _, part := range []struct {
		n    uint64
		what string
	}{
		{total.Dropped, "messages dropped"}, {total.Delayed, "messages delayed"}, {total.Duplicated, "messages duplicated"},
		{total.Reordered, "messages reordered"}, {total.Broken, "connections broken"},
		{total.Appends, "messages with log entries dropped"},
	} {
		if part.n > 0 {
			did = append(did, thousands(part.n)+" "+part.what)
		}
	}
	links := humanize.Count(len(w.harm), "link")
	switch {
	case len(did) > 0:
	case w.confirmed != (LinkFault{}) && w.uncounted:
		return fmt.Sprintf("%v: %s; messages were not counted", w.confirmed, links)
	case w.confirmed.affectsEveryMessage():
		return fmt.Sprintf("%v: %s, on which no message was sent", w.confirmed, links)
	default:
		return ""
	}
	if affected < len(w.harm) {
		links = fmt.Sprintf("%d of %s", affected, links)
	}
	return strings.Join(did, ", ") + " on " + links
}
