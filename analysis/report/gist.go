package report

import (
	"fmt"
	"slices"
	"strings"

	"nines/internal/say"
)

// gist answers in words what the picture shows: who was the fastest, and who was out for the
// shortest time. Of one system there is nothing to say, nor of figures that are not to be believed.
func (c *contest) gist() (out []string) {
	if len(c.systems) < 2 {
		return nil
	}
	for _, text := range []string{c.soonest(), c.fastest()} {
		if text != "" {
			out = append(out, text)
		}
	}
	return out
}

// among says of whom the best is, if it is not of all.
func (c *contest) among() string {
	if slices.Contains(c.rivals, false) {
		return ", of those with several nodes"
	}
	return ""
}

func (c *contest) fastest() string {
	winners, figures := []string{}, map[string][]string{}
	for _, f := range c.calm {
		at := best(f.of, c.rivals)
		if at < 0 {
			continue
		}
		name := c.systems[at].name
		if figures[name] == nil {
			winners = append(winners, name)
		}
		figures[name] = append(figures[name], strings.TrimSpace(f.name+" "+f.of[at].says))
	}
	if len(winners) == 0 {
		if !c.judgeable(c.calm[0].of) {
			return ""
		}
		var all [][]measure
		for _, f := range c.calm {
			all = append(all, f.of)
		}
		return "Fastest" + c.among() + ": " + c.tie(all)
	}
	for i, name := range winners {
		winners[i] = name + " (" + strings.Join(figures[name], ", ") + ")"
	}
	return "Fastest" + c.among() + ": " + strings.Join(winners, ", ") + "."
}

// tie is said where none of some figures has a winner. It names the few who are ahead of the others
// together, if they are in each.
func (c *contest) tie(figures [][]measure) string {
	const few = 3
	var ahead [][]int
	for _, of := range figures {
		if c.judgeable(of) {
			ahead = append(ahead, foremost(of, c.rivals))
		}
	}
	if ahead = slices.CompactFunc(ahead, slices.Equal); len(ahead) != 1 || len(ahead[0]) == 0 || len(ahead[0]) > few {
		return "no clear winner, the best figures lie too close together."
	}
	var names []string
	for _, i := range ahead[0] {
		names = append(names, c.systems[i].name)
	}
	return strings.Join(names, " and ") + ", too close to tell apart."
}

// judgeable reports whether two rivals have a figure that stands.
func (c *contest) judgeable(all []measure) bool {
	n := 0
	for i, m := range all {
		if c.rivals[i] && finite(m.value) && m.mark.Trusted() && !m.lossy {
			n++
		}
	}
	return n > 1
}

// soonest is who was back first, fault by fault if these are few.
func (c *contest) soonest() string {
	won, order, judged := map[string][]string{}, []string{}, 0
	for f := range c.faults {
		if c.judgeable(c.out[f]) {
			judged++
		}
	}
	for f, fault := range c.faults {
		at := best(c.out[f], c.rivals)
		if at < 0 {
			continue
		}
		name := c.systems[at].name
		if won[name] == nil {
			order = append(order, name)
		}
		won[name] = append(won[name], fmt.Sprintf("%s under %s", c.out[f][at].says, fault))
	}
	if judged == 0 {
		return ""
	}
	var parts []string
	for _, name := range order {
		if judged <= fewFaults {
			parts = append(parts, name+", "+strings.Join(won[name], " and "))
		} else {
			parts = append(parts, fmt.Sprintf("%s under %d of %s", name, len(won[name]), say.Count(judged, "fault")))
		}
	}
	among := c.among()
	if slices.ContainsFunc(slices.Concat(c.out...), func(m measure) bool { return m.lossy }) {
		among += ", of those that lost no acknowledged write"
	}
	if len(parts) == 0 {
		return "Shortest outage" + among + ": " + c.tie(c.out)
	}
	return "Shortest outage" + among + ": " + strings.Join(parts, "; ") + "."
}
