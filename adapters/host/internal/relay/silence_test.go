//go:build linux

package relay

import (
	"testing"

	"nines/adapters/link"
	"nines/chaos"
)

func TestSilenceCutsClientsFirst(t *testing.T) {
	nodes := []string{"n1", "n2", "n3"}
	ends := append([]string{chaos.Clients}, nodes...)
	for _, silent := range nodes {
		var paths []Path
		var cut []string // the destinations of the silent node's links, in the order of their cuts
		for _, from := range ends {
			for _, to := range ends {
				if from != to {
					paths = append(paths, Path{From: from, To: to, Divert: func(aside bool) error {
						if aside && from == silent {
							cut = append(cut, to)
						}
						return nil
					}})
				}
			}
		}
		r, err := New(link.Config{Nodes: nodes}, paths)
		if err != nil {
			t.Fatal(err)
		}
		heal, err := r.Silence(silent, func(string) {})
		if err != nil {
			t.Fatal(err)
		}
		if len(cut) != len(nodes) || cut[0] != chaos.Clients {
			t.Errorf("the links from %s were cut in the order %q, want the clients and then both peers", silent, cut)
		}
		heal()
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	}
}
