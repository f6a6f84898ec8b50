//go:build unix

package cmd

import (
	"maps"
	"regexp"
	"slices"
	"testing"
	"time"

	"nines/bench"
	"nines/internal/testenv"
	"nines/results"
)

// A proxiedProtocol is a protocol that keeps connections.
type proxiedProtocol struct {
	name    string
	start   func(*testing.T) backend
	target  func(address string) []string
	demoted string // a regular expression for the error of a demoted server, if the product has that state
}

// proxiedProtocols lists them all, those that start slowly first. A new one needs only a row.
var proxiedProtocols = []proxiedProtocol{
	{"mysql", startMySQL, func(address string) []string { return []string{"mysql", "--endpoints", mysqlURL(address)} }, "read-only"},
	{"mongodb", startMongoDB, func(address string) []string {
		return []string{"mongodb", "--endpoints", "mongodb://" + address + "/?directConnection=true&w=1"} // w=1 avoids waiting for fsync, as with the other servers
	}, "not primary|read-only"},
	{"postgresql", func(t *testing.T) backend {
		p := startPostgres(t)
		return backend{address: p.address, demote: func() { p.set("default_transaction_read_only", "on") }}
	}, func(address string) []string { return []string{"postgresql", "--endpoints", postgresURL(address)} }, "read-only"},
	{"zookeeper", startZooKeeper, endpointsOf("zookeeper"), ""},
	{"etcd", startEtcd, endpointsOf("etcd"), ""},
	{"redis", startRedis, endpointsOf("redis"), "READONLY|is a replica"},
	{"nats", startNATS, endpointsOf("nats"), ""},
	{"http", startHTTP, func(address string) []string { return []string{"--http", "http://" + address} }, "status 503"},
}

func endpointsOf(system string) func(string) []string {
	return func(address string) []string { return []string{system, "--endpoints", address} }
}

// TestOutageAsProxyMakesIt watches each protocol through a proxy that moves its target, goes silent,
// refuses new connections, and fails a fraction of the requests.
func TestOutageAsProxyMakesIt(t *testing.T) {
	testenv.Integration(t)
	t.Parallel()
	for _, protocol := range proxiedProtocols {
		t.Run(protocol.name, func(t *testing.T) {
			t.Parallel()
			w := watchThroughProxy(t, protocol)
			w.injectOutages(t, 0)
			w.injectFailures(t, 0)
			w.check(t)
		})
	}
}

// TestAccuracyOutageAsProxyMakesIt adds a slowdown, and checks that there is exactly one outage for each
// fault, with its length within the reported error. No response arrives when the slowdown begins, which is
// an outage too, but the slow responses after that are not.
func TestAccuracyOutageAsProxyMakesIt(t *testing.T) {
	testenv.Accuracy(t)
	testenv.Integration(t)
	const (
		scheduling = 60 * time.Millisecond // the test's own error in timing a fault
		rest       = 2 * time.Second
	)
	for _, protocol := range proxiedProtocols {
		t.Run(protocol.name, func(t *testing.T) {
			w := watchThroughProxy(t, protocol)
			time.Sleep(rest)
			w.injectOutages(t, rest)
			slow := period{from: time.Now()}
			w.proxy.with(func() { w.proxy.delay = 600 * time.Millisecond })
			time.Sleep(4 * time.Second)
			w.proxy.with(func() { w.proxy.delay = 0 })
			slow.to = time.Now()
			time.Sleep(rest)
			w.injectFailures(t, 4*time.Second)
			time.Sleep(rest)
			r := w.check(t)

			if !slices.ContainsFunc(partialFailures(r), func(p period) bool { return p.from.Sub(w.failing.from).Abs() < 2*time.Second }) {
				t.Errorf("degraded periods %v, want one that starts within 2 s of the failures from %v", partialFailures(r), w.failing)
			}
			var got []reportedOutage
			var whileSlow time.Duration
			for _, o := range r.outages(t) {
				if o.from.After(slow.from.Add(-rest/2)) && o.from.Before(slow.to) {
					whileSlow += o.length()
				} else {
					got = append(got, o)
				}
			}
			if whileSlow == 0 || whileSlow >= slow.length() {
				t.Errorf("%v of downtime in a slowdown of %v, want only the gaps between responses", whileSlow, slow.length())
			}
			if len(got) != len(w.faults) {
				t.Fatalf("%d outages, want %d: %v", len(got), len(w.faults), got)
			}
			for i, f := range w.faults {
				o, length := got[i], f.healed.Sub(f.from)
				if (o.length()-length).Abs() > o.within+scheduling || o.within > time.Second/2 || o.from.Sub(f.from).Abs() > time.Second {
					t.Errorf("%s for %v: reported as %v ± %v, starting %v later; want the length within the error bound plus %v, a bound of at most 500ms, and the start within 1s",
						f.name, length, o.length(), o.within, o.from.Sub(f.from), scheduling)
				}
			}
		})
	}
}

// A proxiedWatch is a watch of a server behind a proxy, and what the test did to it.
type proxiedWatch struct {
	*watchProcess
	protocol      proxiedProtocol
	proxy         *faultyProxy
	first, second backend // the proxy's target before and after it moves

	faults  []knownFault
	failing period // when a fraction of the requests failed
}

func watchThroughProxy(t *testing.T, protocol proxiedProtocol) *proxiedWatch {
	w := &proxiedWatch{protocol: protocol, first: protocol.start(t)}
	if w.second = w.first; w.first.demote != nil {
		w.second = protocol.start(t)
	}
	w.proxy = newFaultyProxy(t, w.first.address)
	w.watchProcess = startWatch(t, append(protocol.target(w.proxy.address), "--rate", "80", "--least", "400ms")...)
	if w.first.copyTables != nil {
		w.first.copyTables(w.second)
	}
	w.proxy.awaitConnections(t, 5)
	return w
}

// injectOutages causes three outages, and rests after each.
func (w *proxiedWatch) injectOutages(t *testing.T, rest time.Duration) {
	proxy := w.proxy
	moveTo := func(target string) { proxy.with(func() { proxy.target = target }) }
	moved := knownFault{name: "moved target", hold: 1200 * time.Millisecond, begin: w.first.demote, end: func() { moveTo(w.second.address) }}
	if moved.begin == nil {
		moved.begin = func() { moveTo(""); proxy.disconnect() }
	} else if w.protocol.name != "http" {
		moved.kind = bench.Write
	}
	for _, f := range []knownFault{moved, proxy.silence(), {name: "refusal", hold: 2 * time.Second, begin: proxy.refuse, end: proxy.listen, refusal: true}} {
		f = w.inject(t, f)
		w.faults = append(w.faults, f)
		time.Sleep(time.Until(f.healed.Add(rest)))
	}
}

// injectFailures cuts some responses short for at least the given time, and until the watch has noticed.
func (w *proxiedWatch) injectFailures(t *testing.T, hold time.Duration) {
	w.proxy.with(func() { w.proxy.cutEvery = 250 * time.Millisecond })
	w.failing.from = time.Now()
	time.Sleep(hold)
	w.await(t, "nines records a degraded period", func() bool {
		return slices.ContainsFunc(partialFailures(w.checkpoint()), period{w.failing.from, time.Now()}.overlaps)
	})
	w.failing.to = time.Now()
	w.proxy.with(func() { w.proxy.cutEvery = 0 })
}

// check ends the watch, and checks everything that does not depend on the load of the machine.
func (w *proxiedWatch) check(t *testing.T) *watchRecord {
	r := w.end(t)
	got := r.outages(t)
	r.wantOnlyRealOutages(t, got)
	for _, f := range w.faults {
		covering := r.wantCovered(t, got, f)
		if f.refusal && !slices.ContainsFunc(covering, func(o reportedOutage) bool { return o.what == newConnections }) {
			t.Errorf("refused connections are reported as %v, want an outage of new connections", covering)
		}
	}
	if want := w.protocol.demoted; want != "" {
		w.wantRejected(t, r, want)
	}
	if !slices.ContainsFunc(partialFailures(r), w.failing.overlaps) {
		t.Errorf("incidents %+v, want a degraded period with an error for the failures from %v", r.Facts.Incidents, w.failing)
	}
	const maxOpen = 150 // two pools, and the attempts to connect
	w.proxy.with(func() {
		if w.proxy.mostOpen > maxOpen {
			t.Errorf("%d connections were open at once, want at most %d", w.proxy.mostOpen, maxOpen)
		}
	})
	return r
}

// wantRejected checks that the demoted server's error is recorded, and counts as a definite failure.
func (w *proxiedWatch) wantRejected(t *testing.T, r *watchRecord, want string) {
	t.Helper()
	if !slices.ContainsFunc(slices.Collect(maps.Keys(r.Facts.Errors)), regexp.MustCompile(want).MatchString) {
		t.Errorf("recorded errors %v, want the demoted server's %q", r.Facts.Errors, want)
	}
	f := w.faults[0]
	if f.kind != bench.Write {
		return
	}
	writes, outcomes := r.probes(f.kind, f.period), map[bench.Outcome]int{}
	first := slices.IndexFunc(writes, func(s bench.Sample) bool { return s.Outcome == bench.Rejected })
	if first < 0 {
		t.Errorf("none of %d writes to the demoted server has the outcome %v, want all", len(writes), bench.Rejected)
		return
	}
	for _, s := range writes { // the demotion itself may have interrupted the earlier ones, and slow ones may have timed out
		if s.Sent > writes[first].Done && s.Done-s.Sent < time.Second {
			outcomes[s.Outcome]++
		}
	}
	if outcomes[bench.Unknown] > 0 {
		t.Errorf("outcomes of the writes to the demoted server: %v, want only %v, because they had no effect", outcomes, bench.Rejected)
	}
}

// partialFailures returns the degraded periods in which some probes failed with an error, but not all.
func partialFailures(r *watchRecord) (all []period) {
	for _, i := range r.Facts.Incidents {
		if i.Kind == results.Degraded && i.Failed < i.Probes && i.Error != "" {
			all = append(all, r.between(i.From, i.To))
		}
	}
	return all
}
