package mirror_test

import (
	"testing"

	"nines/bench/benchtest"
	"user/mirror"
)

func TestExplore(t *testing.T) {
	search := benchtest.Search{Trials: 10, Faults: []string{"kill", "isolate", "loss"}}
	benchtest.Explore(t, "{systems: [mirror], nodes: 2}", search, benchtest.System{Name: "mirror", Open: mirror.Open})
}
