package explore

import (
	"sync"

	"nines/chaos"
	"nines/internal/base/faultkind"
	"nines/results"
)

// A template generates the faults of one kind, as package chaos declares it.
type template struct {
	faultkind.Search
	name  string
	needs results.DurabilityLevel // what it takes to survive it; empty if no process restarts
}

const (
	readsOnly = "reads-only"
	failpoint = "at"
)

// templateOf returns nil for a kind that a search cannot inject.
func templateOf(name string) *template { return templates()[name] }

var templates = sync.OnceValue(func() map[string]*template {
	all := make(map[string]*template)
	for _, k := range chaos.Kinds() {
		if t := k.Traits(); t.Search.Included() {
			all[k.Name] = &template{Search: t.Search, name: k.Name, needs: results.DurabilityLevel(t.Class.Restart)}
		}
	}
	return all
})
