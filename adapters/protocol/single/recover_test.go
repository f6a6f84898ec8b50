package single

import (
	"fmt"
	"io"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/disk"
	"nines/adapters/kv"
	"nines/adapters/replica"
	"nines/bench"
	"nines/chaos"
	"nines/testbed/support/golden"
)

// harness is a node and its disk, which can crash.
type harness struct {
	t      *testing.T
	disk   *disk.Disk
	batch  replica.Batch
	node   replica.Replica
	events chan bench.Event
}

func newHarness(t *testing.T, cfg disk.Config) *harness {
	t.Helper()
	d, err := disk.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	h := &harness{t: t, disk: d, batch: replica.Batch{SnapshotEvery: 10}, events: make(chan bench.Event, 1000)}
	t.Cleanup(func() {
		h.crash()
		d.Close()
	})
	return h
}

func (h *harness) open() error {
	h.t.Helper()
	store, err := h.disk.Open()
	if err != nil {
		h.t.Fatal(err)
	}
	h.node, err = Open(replica.Env{
		ID: "n1", Members: []string{"n1"}, Disk: store, Batch: h.batch,
		Events: func(e bench.Event) { h.events <- e },
		Log:    slog.New(slog.NewTextHandler(io.Discard, nil)),
	})
	if err != nil {
		h.node = nil
	}
	return err
}

// crash discards unsynced writes, as a kill does.
func (h *harness) crash() {
	h.t.Helper()
	if err := h.disk.Crash(); err != nil {
		h.t.Fatal(err)
	}
	if h.node != nil {
		if err := h.node.Close(); err != nil {
			h.t.Fatal(err)
		}
		h.node = nil
	}
}

func (h *harness) reopen() {
	h.t.Helper()
	h.crash()
	if err := h.open(); err != nil {
		h.t.Fatal(err)
	}
}

type ended chan error

func (e ended) Complete(_ uint64, _ bench.Reply, err error) { e <- err }

// write submits commands of one session, all at once, and waits for them.
func (h *harness) write(from, to uint64) {
	h.t.Helper()
	e := make(ended, to-from+1)
	for seq := from; seq <= to; seq++ {
		op := bench.Op{Kind: bench.Write, Key: seq % 7, Arg: seq, Size: 16}
		if err := h.node.Submit(replica.Call{Session: 1, Seq: seq, Op: op, Done: e}); err != nil {
			h.t.Fatal(err)
		}
	}
	for range cap(e) {
		if err := <-e; err != nil {
			h.t.Fatal(err)
		}
	}
}

// record returns the log record of a command.
func record(index uint64) disk.Record {
	c := kv.Command{Session: 1, Seq: index, Kind: bench.Write, Key: index % 7, Arg: index, Size: 16}
	return disk.Record{Kind: recordCommand, Index: index, Data: c.AppendTo(nil)}
}

// A node recovers every acknowledged command and the same digest, at any snapshot interval.
func TestRecover(t *testing.T) {
	for _, every := range []uint64{0, 1, 10, 1000} {
		t.Run(fmt.Sprintf("snapshots every %d", every), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t, disk.Config{SyncLatency: time.Millisecond, SegmentBytes: 512})
				h.batch.SnapshotEvery = every
				if err := h.open(); err != nil {
					t.Fatal(err)
				}
				twin := kv.New()
				for at := uint64(1); at <= 200; at += 20 {
					h.write(at, at+19)
					for i := at; i < at+20; i++ {
						if _, _, err := twin.Apply(i, record(i).Data); err != nil {
							t.Fatal(err)
						}
					}
					h.reopen()
					if s := h.node.Status(); s.Applied != twin.Applied() || s.Digest != twin.Digest() {
						t.Fatalf("after %d commands it came back with %d applied, digest %x; want digest %x", twin.Applied(), s.Applied, s.Digest, twin.Digest())
					}
				}
			})
		})
	}
}

// A crash before the fsync loses the unacknowledged command, and the node keeps working.
func TestCrashWithCommandsInFlight(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, disk.Config{SyncLatency: time.Millisecond})
		if err := h.open(); err != nil {
			t.Fatal(err)
		}
		h.write(1, 10)
		e := make(ended, 1)
		op := bench.Op{Kind: bench.Write, Key: 1, Arg: 11, Size: 16}
		if err := h.node.Submit(replica.Call{Session: 1, Seq: 11, Op: op, Done: e}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Millisecond / 2)
		h.crash()
		if err := <-e; bench.OutcomeOf(err) != bench.Unknown {
			t.Errorf("it ends %v, want unknown", err)
		}
		if err := h.open(); err != nil {
			t.Fatal(err)
		}
		if s := h.node.Status(); s.Applied != 10 {
			t.Errorf("%d commands survived, want 10", s.Applied)
		}
		h.write(11, 30)
		h.reopen()
		if s := h.node.Status(); s.Applied != 30 {
			t.Errorf("%d commands survived, want 30", s.Applied)
		}
	})
}

func TestRecoverRefuses(t *testing.T) {
	messages := golden.Open(t)
	for _, tc := range []struct {
		name string
		log  []disk.Record
		snap []byte // snapshot at index 2
	}{
		{"a hole in the log", []disk.Record{record(1), record(3)}, nil},
		{"a hole after the snapshot", []disk.Record{record(4)}, snapshotAtTwo()},
		{"an unknown record", []disk.Record{{Kind: 7, Index: 1}}, nil},
		{"no command", []disk.Record{{Kind: recordCommand, Index: 1, Data: []byte("x")}}, nil},
		{"a snapshot of something else", nil, []byte("something else")},
	} {
		t.Run(tc.name, func(t *testing.T) {
			h := newHarness(t, disk.Config{})
			s, err := h.disk.Open()
			if err != nil {
				t.Fatal(err)
			}
			if err := s.Append(tc.log...); err != nil {
				t.Fatal(err)
			}
			if tc.snap != nil {
				if err := s.SaveSnapshot(2, tc.snap); err != nil {
					t.Fatal(err)
				}
			}
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			messages.Error(t, tc.name, h.open())
		})
	}
}

// snapshotAtTwo returns the snapshot of a state machine that has applied two commands.
func snapshotAtTwo() []byte {
	m := kv.New()
	m.Advance(2)
	return m.Snapshot()
}

func TestOneNodeOnly(t *testing.T) {
	_, err := Open(replica.Env{Members: []string{"n1", "n2"}})
	golden.Open(t).Error(t, "two nodes", err)
}

// On a slow disk, only one snapshot is saved at a time, however many commands arrive.
func TestOneSnapshotAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, disk.Config{})
		h.batch.SnapshotEvery = 1
		if err := h.open(); err != nil {
			t.Fatal(err)
		}
		heal := h.disk.Hurt(chaos.DiskFault{SyncDelay: 100 * time.Millisecond})
		for i := uint64(1); i <= 20; i++ {
			h.write(i, i)
		}
		heal()
		time.Sleep(time.Second)
		taken := 0
		for len(h.events) > 0 {
			if e := <-h.events; e.Kind == bench.EventSnapshot {
				taken++
			}
		}
		// A snapshot takes two fsyncs and compaction two more, which is as long as four commands.
		if taken < 3 || taken > 10 {
			t.Errorf("%d snapshots were taken during twenty commands", taken)
		}
		h.reopen()
		if s := h.node.Status(); s.Applied != 20 {
			t.Errorf("%d commands survived, want 20", s.Applied)
		}
	})
}

// A node whose disk fails stops, reports the cause, and rejects later calls.
func TestFailedDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, disk.Config{})
		if err := h.open(); err != nil {
			t.Fatal(err)
		}
		if err := h.disk.Crash(); err != nil {
			t.Fatal(err)
		}
		e := make(ended, 2)
		write := replica.Call{Session: 1, Seq: 1, Op: bench.Op{Kind: bench.Write, Arg: 1, Size: 16}, Done: e}
		if err := h.node.Submit(write); err != nil {
			t.Fatal(err)
		}
		if err := <-e; bench.OutcomeOf(err) != bench.Unknown {
			t.Errorf("a write that may be on disk ends %v, want unknown", err)
		}
		synctest.Wait()
		if err := h.node.Submit(write); bench.OutcomeOf(err) != bench.Rejected {
			t.Errorf("a write on a node that has stopped: %v, want it rejected", err)
		}
		if s := h.node.Status(); s.Up {
			t.Errorf("it says %+v", s)
		}
		<-h.events // discard the initial leader event
		last := <-h.events
		if last.Kind != bench.EventFailed {
			t.Errorf("the next event is %+v", last)
		}
		golden.Open(t).Check(t, "cause", last.Detail)
	})
}
