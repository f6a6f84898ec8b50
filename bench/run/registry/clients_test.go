package registry_test

import (
	"errors"
	"os"
	"testing"

	"nines/bench/run/registry"
)

// Every server has a client, also for existing clusters if it supports them.
func TestEveryServerHasAClient(t *testing.T) {
	t.Run("on this machine", checkClients)
	t.Setenv("PATH", t.TempDir())
	t.Run("with no server installed", checkClients)
}

func checkClients(t *testing.T) {
	none := func(string) string { return "" }
	for _, s := range registry.Servers() {
		set := s.Effective(nil)
		here, err := s.Launch(registry.Launch{Settings: set, Binary: "/no/such/program"})
		check(t, s.Name, here, err)
		if len(s.Asked) > 0 {
			there, err := s.Join(registry.Existing{Settings: set, Getenv: none})
			check(t, s.Name+" at endpoints", there, err)
		}
	}
}

// A load agent gets the settings of its trial and does not need the server's binaries.
func TestAgent(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	for _, s := range registry.Servers() {
		set := s.Effective(nil)
		if s.Name == "patroni" {
			set["postgresql"] = "19beta1" // as resolved by the controller
		}
		c, err := s.Launch(registry.Launch{Settings: set})
		if err != nil {
			t.Errorf("%s: %v", s.Name, err)
			continue
		}
		check(t, s.Name, c, nil)
	}
}

// check tolerates errors about binaries that this machine lacks.
func check(t *testing.T, name string, s interface{ Close() error }, err error) {
	t.Helper()
	if err != nil {
		if !errors.Is(err, os.ErrNotExist) {
			t.Errorf("%s: %v", name, err)
		}
		return
	}
	if err := s.Close(); err != nil {
		t.Errorf("%s: %v", name, err)
	}
}
