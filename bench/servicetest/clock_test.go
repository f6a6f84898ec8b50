package servicetest

import (
	"context"
	"net"
	"net/rpc"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"nines/internal/testenv"
)

const (
	shortBenchmark = "warmup=0s; load.rate=120; duration=4s; faults[0].at=2s; faults[0].jitter=0s; faults[0].for=500ms; workload.keys=3"
	noFault        = `matrix={"faults[0].fault": ['mark("nothing")']}`
	fallback       = "goes on in real time"
)

func dialWithMutex(f *Files) {
	f.mu.Lock()
	defer f.mu.Unlock()
	go f.Get("k", new(string))
	_, _ = f.node.Dial(context.Background(), "tcp", "n1:1")
}

// fillBuffer sends to a peer that does not read, so that net/rpc blocks with its own mutex held.
func fillBuffer(f *Files) {
	_, _ = f.node.Listen("tcp", ":1")
	conn, err := f.node.Dial(context.Background(), "tcp", "n1:1")
	if err != nil {
		return
	}
	time.AfterFunc(time.Second, func() { conn.Close() })
	client := rpc.NewClient(conn)
	for range 3 {
		go client.Call("Peer.Take", make([]byte, 2<<20), new(int))
	}
}

func listenOnLoopback(*Files) {
	if l, err := net.Listen("tcp", "127.0.0.1:0"); err == nil {
		go l.Accept()
	}
}

func deadlock(*Files) {
	var f Files
	f.mu.Lock()
	_ = f.Get("k", new(string))
}

// wantRealTime allows a busy machine to make the trial invalid, which it is only once it has run.
func (g *goTest) wantRealTime(out string) {
	g.Helper()
	if !strings.Contains(out, " real-time") && !strings.Contains(out, "the trial is invalid") {
		g.Errorf("the trial did not run to its end in real time:\n%s", out)
	}
}

func TestRealTime(t *testing.T) {
	g := newGoTest(t)
	g.env = append(g.env, "NINES_SET=time=real; "+shortBenchmark)
	out, _ := g.output("sleeps with a mutex", benchmark)
	g.wantRealTime(out)
}

func TestStuckBenchmarkGoesOnInRealTime(t *testing.T) {
	for service, holder := range map[string]string{"dials with a mutex": "dialWithMutex(", "fills a buffer": "WriteRequest("} {
		t.Run(service, func(t *testing.T) {
			g := newGoTest(t)
			g.env = append(g.env, "NINES_SET="+shortBenchmark)
			out, _ := g.output(service, append(benchmark, "-test.count=2"), "The waiter:", holder)
			g.wantRealTime(out)
			if n := strings.Count(out, fallback); n != 1 {
				t.Errorf("%d warnings in:\n%s", n, out)
			}
		})
	}
}

func TestStuckSearchGoesOnInRealTime(t *testing.T) {
	g := newGoTest(t)
	g.env = append(g.env, "NINES_SEARCH=1s", "NINES_SET=timing.election=250ms; regression.safety_only=true")
	_, _ = g.output("dials with a mutex", search, fallback, "dialWithMutex(", "no finding in 1 trial")
}

// No partition would cut such a service, so a result in real time would mislead.
func TestRealSocketEndsTheTest(t *testing.T) {
	g := newGoTest(t)
	g.run("uses a socket", benchmark, false, "virtual time is stuck", "real socket")
	g.run("uses a socket", search, false, "virtual time is stuck", "real socket")
}

func TestDeadlockIsAFinding(t *testing.T) {
	testenv.Search(t)
	g := newGoTest(t)
	g.run("deadlocks", search, false, "a node is deadlocked (liveness)", "servicetest.deadlock(")
	g.wantFile("testdata/nines/TestFiles/service/deadlock-*.yaml")
}

func TestChosenVirtualTimeIsKept(t *testing.T) {
	g := newGoTest(t)
	g.env = append(g.env, "NINES_SET=time=virtual")
	g.run("sleeps with a mutex", search, false, "virtual time is stuck", "waits for a mutex", "(*Files).Put", "NINES_SET=time=real", "seed: ")
	g.wantFile("testdata/nines/TestFiles/service/hang-*.yaml")
	g.run("sleeps with a mutex", benchmark, false, "(*Files).Put", "seed: 1", "crash(n1)")
}

func TestTrialCountsIfCloseHangs(t *testing.T) {
	g := newGoTest(t)
	g.env = append(g.env, "TMPDIR="+g.dir, "NINES_SET="+noFault)
	g.run("hangs in Close", benchmark, true, " virtual-time")
	if left, _ := filepath.Glob(filepath.Join(g.dir, "*")); left != nil {
		t.Errorf("left behind: %v", left)
	}
}

func TestClockStartsToday(t *testing.T) {
	newGoTest(t).run("has a certificate", benchmark, true, " virtual-time")
}
