package server_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/bench"
)

// clusterChecked is a shell server with a ready check for the whole cluster.
type clusterChecked struct{ shell }

func (clusterChecked) Ready(context.Context) error  { return errors.New("the cluster is not ready") }
func (clusterChecked) ReadyInterval() time.Duration { return time.Millisecond }

// nodeChecked also has checks for one node.
type nodeChecked struct{ clusterChecked }

func (nodeChecked) NodeReady(_ context.Context, at host.Place) error {
	return errors.New(at.Name + " is loading")
}

func (nodeChecked) NodeCaughtUp(_ context.Context, at host.Place, all []host.Place) error {
	return errors.New(at.Name + " is behind " + all[0].Name)
}

// The check for one node takes precedence over the check for the cluster.
func TestReadyChecks(t *testing.T) {
	ctx := t.Context()
	c, _ := startThree(t, shell{beating})
	eventually(t, "ready without a check", func() bool { return c.CheckReady(ctx, "n2") == nil })
	succeed(t, c.CheckCaughtUp(ctx, "n2"))

	says := func(text string) {
		t.Helper()
		eventually(t, text, func() bool {
			err := c.CheckReady(ctx, "n2")
			return err != nil && err.Error() == text
		})
	}
	c, _ = startThree(t, clusterChecked{shell{beating}})
	says("the cluster is not ready")
	c, _ = startThree(t, nodeChecked{clusterChecked{shell{beating}}})
	says("n2 is loading")
	wantError(t, c.CheckCaughtUp(ctx, "n2"), "n2 is behind n1")
}

// Launch returns although the node does not respond.
func TestLaunch(t *testing.T) {
	c, events := startThree(t, shell{"[ -e second ] && exec sleep 1000; : > second; " + beating})
	wantError(t, c.Launch("n2"), "it is running")
	succeed(t, c.Crash("n2"))
	wantError(t, c.CheckReady(t.Context(), "n2"), "n2 does not respond")
	succeed(t, c.Launch("n2"))
	succeed(t, c.Exited("n2"))
	if !events.has("n2", bench.EventRestarted, "") {
		t.Error("the start was not reported")
	}
}

// A node need not respond if its peers refuse to start. Their exits are the errors.
func TestAwaitResponseWithoutQuorum(t *testing.T) {
	c, events := startThree(t, shell{"[ -e damaged ] && exit 1; [ -e intact ] && exec sleep 1000; " + beating})
	for node, state := range map[string]string{"n1": "intact", "n2": "damaged", "n3": "damaged"} {
		succeed(t, c.Crash(node))
		succeed(t, os.RemoveAll(filepath.Join(events.dir(node), "beat")))
		succeed(t, os.WriteFile(filepath.Join(events.dir(node), state), nil, 0o600))
		succeed(t, c.Launch(node))
	}
	succeed(t, c.AwaitResponse(t.Context(), "n1"))
	wantError(t, c.AwaitResponse(t.Context(), "n2"), "n2 did not start")
}
