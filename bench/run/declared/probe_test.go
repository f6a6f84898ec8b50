package declared_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"nines/adapters/protocol/raft"
	"nines/adapters/protocol/twopc"
	"nines/adapters/replica"
	"nines/adapters/system"
	"nines/bench/run/declared"
	"nines/chaos"
)

func TestLacks(t *testing.T) {
	correct, err := raft.System().With(nil)
	if err != nil {
		t.Fatal(err)
	}
	plain := system.System{Name: "plain", Open: func(env replica.Env) (replica.Replica, error) {
		env.Clock = replica.SystemClock{}
		r, err := correct.Open(env)
		return struct{ replica.Replica }{r}, err
	}}
	for _, c := range []struct {
		system system.System
		want   chaos.Caps
	}{
		{raft.System(), chaos.CanMember},
		{plain, chaos.CanMember | chaos.CanTransfer | chaos.CanSkew | chaos.CanDrift},
		{twopc.System(), chaos.CanMember | chaos.CanTransfer | chaos.CanAppend},
	} {
		synctest.Test(t, func(t *testing.T) {
			if got, err := declared.Lacks(c.system); got != c.want || err != nil {
				t.Errorf("%s lacks %v, %v; want %v", c.system.Name, got, err, c.want)
			}
		})
	}
}

// A hookedClose calls a function after its replica has closed.
type hookedClose struct {
	replica.Replica
	after func()
}

func (h hookedClose) Close() error {
	defer h.after()
	return h.Replica.Close()
}

func TestLacksSurvivesABrokenAdapter(t *testing.T) {
	correct, err := raft.System().With(nil)
	if err != nil {
		t.Fatal(err)
	}
	nothing := func() {}
	synctest.Test(t, func(t *testing.T) {
		hang := func() { <-t.Context().Done() }
		for _, c := range []struct {
			name, want      string
			inOpen, inClose func()
		}{
			{"Open panics", "panic: no config", func() { panic("no config") }, nothing},
			{"Close hangs", "within 10s", nothing, hang},
			{"Open hangs", "within 10s", func() { hang(); panic("released") }, nothing},
		} {
			lacks, err := declared.Lacks(system.System{Name: "broken", Open: func(env replica.Env) (replica.Replica, error) {
				c.inOpen()
				r, err := correct.Open(env)
				return hookedClose{r, c.inClose}, err
			}})
			if lacks != 0 || err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: lacks %v, %v; want nothing and %q", c.name, lacks, err, c.want)
			}
		}
	})
}
