package report

import (
	"math"

	"nines/analysis/episodes"
	"nines/internal/say"
)

// applications answers when the service was back, and when an application was that reaches it
// by a route. There are no rows if none did.
func applications(rows []total, faults []ordeal) table {
	t := table{Title: "Out for ms: the service → its application", Keys: 2, Columns: []column{{"system", word}, {"route", word}}}
	for _, o := range faults {
		t.Columns = append(t.Columns, column{oneLine(o.fault), figure})
	}
	fine := 0.0
	for i := range rows {
		r := &rows[i]
		route := r.trials[0].Facts.Route
		if route == "" {
			continue
		}
		cells := []string{oneLine(r.Name), oneLine(route)}
		for f, g := range r.groups(faults) {
			cells = append(cells, r.backFor(faults[f], g))
		}
		t.add(cells...)
		for _, s := range r.trials {
			if a := s.Application; a != nil {
				fine = math.Max(fine, float64(a.Threshold))
			}
		}
	}
	t.note("The service: no node served. The application: its load was not served, through its route and its connections; ±" + say.Digits(math.Ceil(fine)) + ".")
	return t
}

// backFor is one fault, as in 21400 → 33100.
func (t *total) backFor(o ordeal, g *episodes.Group) string {
	switch {
	case g != nil:
		app := typical(g, &g.OutApplication, func(o *episodes.Observation) episodes.Bound { return o.OutApplication })
		return outageOf(g).text + " → " + app.text
	case t.spared(o):
		return "n/a"
	}
	return dash
}
