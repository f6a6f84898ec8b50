package inproc_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/disk"
	"nines/adapters/host/inproc"
	"nines/adapters/replica"
	"nines/bench"
	"nines/chaos"
	"nines/testbed/support/golden"
)

var _ chaos.Clocker = (*inproc.Cluster)(nil)

// runFaults injects the faults one after the other while a client writes increasing numbers. unit sets
// their spacing and duration.
func runFaults(t *testing.T, c *cluster, unit time.Duration, faults ...string) (list []bench.Interval, acked, tried uint64, err error) {
	t.Helper()
	base := time.Now()
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for session := uint64(100); ctx.Err() == nil; session++ {
			tried++
			cl, err := c.Dial(ctx, "n1", session)
			if err == nil {
				_, err = cl.Do(ctx, &bench.Op{Kind: bench.Write, Key: 1, Arg: tried, Size: 100})
			}
			if err == nil {
				acked = tried
			}
			time.Sleep(unit / 500)
		}
	}()
	var steps []chaos.Step
	for i, text := range faults {
		f, err := chaos.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		steps = append(steps, chaos.Step{At: time.Duration(2*i+1) * unit, For: unit, Fault: f})
	}
	list, err = chaos.Run(t.Context(), chaos.Config{Cluster: c, Base: base, Steps: steps, Duration: time.Duration(2*len(faults)+2) * unit, Seed: 1})
	time.Sleep(unit / 10)
	stop()
	<-done
	return list, acked, tried, err
}

// checkSurvived checks that no acknowledged write was lost.
func checkSurvived(t *testing.T, c *cluster, acked, tried uint64) {
	t.Helper()
	if got := c.do(c.dial("n1", 1), bench.Op{Kind: bench.Read, Key: 1}).Value; got < acked || got > tried || acked == 0 {
		t.Errorf("read %d, want what was acknowledged, %d, or one of the later ones up to %d", got, acked, tried)
	}
}

// Faults that stop a node take effect, are recorded, and leave it running with all acknowledged writes.
func TestNodeFaults(t *testing.T) {
	messages := golden.Open(t)
	synctest.Test(t, func(t *testing.T) {
		c := start(t, primary, "n1", "n2")
		list, acked, tried, err := runFaults(t, c, time.Second,
			"restart(rolling)", "crash-loop(n1, 300ms)", "io-error(n1)", "disk-full(n1, 10KiB)", "torn-write(n1)", "torn-write(n1)", "restart(all, 100ms)")
		if err != nil {
			t.Error(err)
		}
		for i, v := range list {
			if v.Error != "" || v.NA != "" || v.Evidence == "" {
				t.Errorf("%+v", v)
			}
			evidence := v.Evidence
			if strings.HasPrefix(v.Fault, "torn-write") { // the size of the unsynced tail varies
				evidence = golden.Words(evidence)
			}
			messages.Check(t, fmt.Sprint(i+1, " ", v.Fault), evidence)
		}
		checkSurvived(t, c, acked, tried)
		if s := fmt.Sprint(c.eventsOf("n1")); strings.Count(s, "failed") != 4 {
			t.Errorf("events of n1: %v, want 4 failures", s)
		}
	})
}

// Freeing space is no power loss: a record that was written before the disk filled up survives, although it
// was never synced.
func TestFullDiskKeepsUnsyncedWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var store atomic.Pointer[disk.Store]
		c := start(t, func(env replica.Env) (replica.Replica, error) {
			if env.ID == "n2" { // n2 stores no data of its own
				store.Store(env.Disk)
			}
			return primary(env)
		}, "n1", "n2")
		go func() {
			time.Sleep(1500 * time.Millisecond)
			err := store.Load().Append(disk.Record{Kind: 1, Data: []byte("fits")}, disk.Record{Kind: 1, Data: make([]byte, 2048)})
			if err != nil || !errors.Is(store.Load().Sync(), syscall.ENOSPC) {
				t.Errorf("the disk is not full: %v", err)
			}
		}()
		list, _, _, err := runFaults(t, c, time.Second, "disk-full(n2, 1KiB)")
		if err != nil || !strings.Contains(fmt.Sprint(c.eventsOf("n2")), string(bench.EventRestarted)) {
			t.Fatalf("%+v: %v", list, err)
		}
		var kept []string
		err = store.Load().Replay(func(r disk.Record) error { kept = append(kept, string(r.Data)); return nil })
		if err != nil || fmt.Sprint(kept) != "[fits]" {
			t.Errorf("the log holds %q: %v", kept, err)
		}
	})
}

// Like TestNodeFaults, but with real files. Time is virtual, because a real fsync can outlast a fault.
func TestNodeFaultsOnFiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startWith(t, primary, func(cfg *inproc.Config) { cfg.Disk.Dir, cfg.Disk.SyncLatency = t.TempDir(), 0 }, "n1", "n2")
		list, acked, tried, err := runFaults(t, c, 100*time.Millisecond,
			"io-error(n1)", "disk-full(n1)", "torn-write(n1)", "torn-write(n1)", "crash-loop(n1, 20ms)")
		if err != nil {
			t.Error(err)
		}
		for _, v := range list {
			if v.Error != "" || v.Evidence == "" {
				t.Errorf("%+v", v)
			}
		}
		checkSurvived(t, c, acked, tried)
	})
}

// If a node cannot be restarted after its disk is healed, the run fails with the reason.
func TestRestartAfterADiskErrorFails(t *testing.T) {
	messages := golden.Open(t)
	synctest.Test(t, func(t *testing.T) {
		f := &failing{}
		c := start(t, f.open, "n1", "n2")
		go func() {
			time.Sleep(1500 * time.Millisecond)
			f.set("n1")
		}()
		list, _, _, err := runFaults(t, c, time.Second, "io-error(n1)")
		messages.Error(t, "the run", err)
		messages.Check(t, "the fault", list[0].Error)
		if v := list[0]; !strings.Contains(v.Error, "it will not") || v.Evidence != "" {
			t.Errorf("%+v", v)
		}
		if c.Status("n1").Up || !c.Status("n2").Up {
			t.Errorf("n1 %+v, n2 %+v: want that only n2 is up", c.Status("n1"), c.Status("n2"))
		}
	})
}

// A node that dies by itself during a fault is reported, and stays down until a fault restarts it.
func TestNodeDiesByItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t, primary, "n1", "n2")
		go func() {
			time.Sleep(1500 * time.Millisecond)
			c.must(c.BreakDisk("n1"))
			time.Sleep(time.Second)
			if c.Status("n1").Up {
				t.Error("it is up again by itself")
			}
		}()
		list, acked, tried, err := runFaults(t, c, time.Second, "slow-sync(n1, 5ms)", "restart(n1)")
		for _, v := range list {
			if err != nil || v.Error != "" || v.Evidence == "" {
				t.Errorf("%+v, %v", v, err)
			}
		}
		checkSurvived(t, c, acked, tried)
		if got := fmt.Sprint(c.eventsOf("n1")); !strings.Contains(got, "failed") || !strings.Contains(got, "restarted") {
			t.Errorf("events: %v", got)
		}
	})
}

// A clock fault persists across a restart.
func TestClockOutlivesItsNode(t *testing.T) {
	messages := golden.Open(t)
	synctest.Test(t, func(t *testing.T) {
		c, p, _ := startPacing(t)
		_, err := c.HurtClock("n9", chaos.ClockFault{})
		messages.Error(t, "inject a clock fault", err)
		heal, err := c.HurtClock("n1", chaos.ClockFault{Offset: time.Minute})
		if err != nil {
			t.Fatal(err)
		}
		off := func() time.Duration { return time.Until(p.clocks["n1"].Now()) }
		if got := off(); got != time.Minute {
			t.Errorf("n1's clock is off by %v", got)
		}
		if err := c.Kill("n1"); err != nil {
			t.Fatal(err)
		}
		if err := c.Restart(t.Context(), "n1"); err != nil {
			t.Fatal(err)
		}
		if got := off(); got != time.Minute {
			t.Errorf("after a restart n1's clock is off by %v", got)
		}
		if got := time.Until(p.clocks["n2"].Now()); got != 0 {
			t.Errorf("n2's clock is off by %v", got)
		}
		if harm := heal(); harm.Readings != 2 || off() != 0 {
			t.Errorf("harm %+v, off by %v", harm, off())
		}
	})
}
