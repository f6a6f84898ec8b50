package validity

import "strings"

// Gate is one validity check: a test of the measurement, not of the system.
type Gate struct {
	Name string `json:"name"`
	Pass bool   `json:"pass"`
	Warn bool   `json:"warn,omitempty"` // the check passed with a warning
	Saw  string `json:"saw"`            // what was observed and the threshold, in whole sentences
	Do   string `json:"do,omitempty"`   // the remedy, if it failed or warned
	// Scoped is set if the gate affects only what the summary's impacts list. Any other gate that
	// failed or warned affects every metric. See [Affecting].
	Scoped bool `json:"scoped,omitempty"`
}

// fullStop ends recorded text as a sentence.
func fullStop(text string) string { return strings.TrimRight(text, ". \n") + "." }

func gate(name string, pass bool, saw, do string) Gate {
	if pass {
		do = ""
	}
	return Gate{Name: name, Pass: pass, Saw: saw, Do: do}
}

// warned turns a failed check into a warning.
func warned(g Gate) Gate {
	if !g.Pass {
		g.Pass, g.Warn = true, true
	}
	return g
}

// warning returns a check that warns instead of failing.
func warning(name string, ok bool, saw, do string) Gate {
	g := gate(name, ok, saw, do)
	g.Pass, g.Warn = true, !ok
	return g
}

// failedOrWarned reports whether the validity check failed or warned.
func failedOrWarned(g *Gate) bool { return !g.Pass || g.Warn }
