package server_test

import (
	"errors"
	"testing"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/workloads/election"
)

func TestWrapperPassesOnNewCandidate(t *testing.T) {
	reached := errors.New("the wrapped client was called")
	for want, funcs := range map[error]server.ClientFuncs{
		errors.ErrUnsupported: {},
		reached:               {NewCandidate: func([]host.Place, string, election.Settings) (election.Candidate, error) { return nil, reached }},
	} {
		k := newFakeHosted()
		wrapper := struct {
			*fakeHosted
			server.ClientFuncs
		}{k, funcs}
		c, err := server.Host(wrapper)(host.World{Nodes: []string{"n1", "n2"}, Site: k, Events: new(eventLog).add})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.(election.Server).NewCandidate(election.Settings{}); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}
}
