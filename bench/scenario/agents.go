package scenario

import "nines/internal/humanize"

// checkAgents rejects load agents where they cannot work.
func (d *decoder) checkAgents(s *Scenario) {
	l := &s.Load
	if l.Agents == 0 || !d.ok("load.agents") {
		return
	}
	if s.Time == Virtual && d.ok("time") {
		d.failf("load.agents", "virtual time works only within one process: remove load.agents, or set time: real")
	}
	if n := max(l.Sessions, l.MaxInFlight); n > 0 && n < l.Agents && d.ok("load.sessions", "load.max_in_flight") {
		d.failf("load.agents", "%d agents for %s: want at most one agent per session", l.Agents, humanize.Count(n, "session"))
	}
	for _, y := range s.Systems {
		if e := d.cat.system(y.Name); e != nil && e.Apart != nil && !d.anyBad("systems") {
			if err := e.Apart(y.Settings); err != nil {
				d.failf("load.agents", "%s: %w", y.Label, err)
			}
		}
	}
}
