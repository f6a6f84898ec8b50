package explore

import (
	"slices"
	"sync"

	"nines/bench"
	"nines/chaos"
	"nines/results"
	"nines/results/measure/faultexpr"
)

// A template generates the faults of one kind, as package chaos declares it.
type template struct {
	chaos.Search
	name  string
	needs results.DurabilityLevel // what it takes to survive it; empty if no process restarts
	kind  chaos.Kind              // with the capabilities that it needs
	// formOf is set for a form of restart that a search treats as a kind of its own. Excluding the kind that it names
	// excludes it too.
	formOf string
}

const (
	readsOnly = "reads-only"
	failpoint = "at" // it also times a fault by a step of an operation
	isolate   = "isolate"
	delay     = "delay"
	oneWay    = "one-way"
	reorder   = "reorder"
	holdBack  = "hold-back"
	slowSync  = "slow-sync"
	crashLoop = "crash-loop"
	restart   = "restart"
	replace   = "replace"

	rollingRestart = "rolling-restart"
	upgrade        = "upgrade"
	rollback       = "rollback"

	graceful = "graceful"
)

// templateOf returns nil for a kind that a search cannot inject.
func templateOf(name string) *template { return templatesByName()[name] }

var templatesByName = sync.OnceValue(func() map[string]*template {
	byName := make(map[string]*template)
	for _, t := range templates() {
		byName[t.name] = t
	}
	return byName
})

// templates returns all templates, in the order of the documentation.
var templates = sync.OnceValue(func() (all []*template) {
	for _, k := range chaos.Kinds() {
		if t := k.Traits(); t.Search.Included() {
			all = append(all, &template{Search: t.Search, name: k.Name, needs: results.DurabilityLevel(t.Class.Restart), kind: k})
		}
		if k.Name != restart {
			continue
		}
		k.Needs = chaos.CanStop // these forms are graceful
		for _, form := range [][2]string{{rollingRestart, restart}, {upgrade, restart}, {rollback, upgrade}} {
			search := chaos.Search{Role: chaos.RoleProcess}
			all = append(all, &template{Search: search, name: form[0], needs: results.DurableOnCrash, kind: k, formOf: form[1]})
		}
	}
	for _, name := range []string{bench.KindCrashHolder, bench.KindPauseHolder, bench.KindIsolateHolder} {
		all = append(all, &template{name: name, kind: chaos.Kind{Name: name}}) // they have no role, because they leave the nodes alone
	}
	return all
})

// formOfRestart returns the kind of a search that a restart with options belongs to, or "".
func formOfRestart(c faultexpr.Call) string {
	switch {
	case c.Kind != restart:
		return ""
	case slices.Contains(c.Args, upgrade):
		return upgrade
	case slices.Contains(c.Args, rollback):
		return rollback
	case slices.Contains(c.Targets, "rolling"):
		return rollingRestart
	}
	return ""
}

// withoutTrigger returns an operation without the fault that one of its steps triggers.
func withoutTrigger(fault string) string {
	return faultexpr.Untriggered(faultexpr.Parse(fault)).String()
}
