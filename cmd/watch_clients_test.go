//go:build unix

package cmd

import (
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"nines/bench"
	"nines/cmd/internal/exit"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/noise"
)

// These tests cover the behaviors of single products that a watch must not get wrong.

func TestWatchPostgreSQL(t *testing.T) {
	testenv.Integration(t)
	t.Parallel()
	pg := startPostgres(t)
	t.Run("blocked commits", func(t *testing.T) { watchBlockedCommits(t, pg) })
	t.Run("idle timeout", func(t *testing.T) { watchIdleTimeout(t, pg) })
	t.Run("smart shutdown", func(t *testing.T) { watchSmartShutdown(t, pg) })
}

func TestAccuracyWatchBlockedCommits(t *testing.T) {
	testenv.Accuracy(t)
	if got := watchBlockedCommits(t, startPostgres(t)); len(got) != 1 || got[0].what != "writes" || got[0].length() < 2*time.Second {
		t.Errorf("outages %v, want one of writes alone, of at least 2 s", got)
	}
}

// watchBlockedCommits checks that commits that wait for a missing standby do not block reads.
func watchBlockedCommits(t *testing.T, pg *postgres) []reportedOutage {
	p := startWatch(t, "postgresql", "--endpoints", postgresURL(pg.address), "--least", "400ms")
	pg.await("select count(*) > 0 from pg_stat_user_tables where n_tup_ins > 0", "t")
	f := p.inject(t, knownFault{
		name: "a missing standby", hold: 3 * time.Second, kind: bench.Write,
		begin: func() {
			pg.set("synchronous_standby_names", "gone")
			pg.await("select count(*) > 0 from pg_stat_activity where wait_event = 'SyncRep'", "t")
		},
		end: func() { pg.set("synchronous_standby_names", "") },
	})
	r := p.end(t)
	got := r.outages(t)
	r.wantCovered(t, got, f)
	r.wantOnlyRealOutages(t, got)
	late := period{f.from.Add(f.hold / 3), f.to} // by then the blocked writes could have filled the pool
	if reads := r.probes(bench.Read, late); !slices.ContainsFunc(reads, succeeded) {
		t.Errorf("none of %d reads succeeded from %v, want reads to work while commits are blocked", len(reads), late)
	}
	return got
}

// watchIdleTimeout checks that a connection that the server closes between two probes is no failure.
func watchIdleTimeout(t *testing.T, pg *postgres) {
	pg.set("idle_session_timeout", "300ms")
	defer pg.set("idle_session_timeout", "0")
	p := startWatch(t, "postgresql", "--endpoints", postgresURL(pg.address), "--read-only", "--rate", "2", "--for", "5s")
	clitest.WantCompleted(t, p.dir, p.wait(t), p.output())
	if c := readWatch(t, p.dir).Counts; 4*c.OK < 3*c.Due { // on a busy machine, a probe may cross the timeout
		t.Errorf("%d of %d probes succeeded, want nearly all, and not every second one", c.OK, c.Due)
	}
}

func TestAccuracyWatchSmartShutdown(t *testing.T) {
	testenv.Accuracy(t)
	if took := watchSmartShutdown(t, startPostgres(t)); took > 4*time.Second {
		t.Errorf("the shutdown took %v, want at most 4 s", took)
	}
}

// watchSmartShutdown checks that a watch does not hold up a shutdown that waits for all clients to leave.
func watchSmartShutdown(t *testing.T, pg *postgres) (took time.Duration) {
	p := startWatch(t, "postgresql", "--endpoints", postgresURL(pg.address), "--least", "400ms")
	pg.await("select count(*) > 0 from pg_stat_user_tables where n_tup_ins > 0", "t")
	began := time.Now()
	pg.signal(syscall.SIGTERM)
	p.await(t, "PostgreSQL has shut down", func() bool { return !clitest.Exists(pg.pidFile()) })
	took = time.Since(began)
	p.await(t, "nines announces an outage", func() bool { return p.countLines(outageLine.begins) > 0 })
	p.awaitText(t, "shutting down")
	return took
}

// TestWatchStatusSharesConnection checks that polling for the leader, ten times per second, opens no
// connections.
func TestWatchStatusSharesConnection(t *testing.T) {
	testenv.Integration(t)
	t.Parallel()
	proxy := newFaultyProxy(t, startEtcd(t).address)
	began := time.Now()
	p := startWatch(t, "etcd", "--endpoints", proxy.address, "--rate", "1")
	time.Sleep(4 * time.Second)
	got, seconds := proxy.connections(), int(time.Since(began).Seconds())
	if want := 11 + seconds; got > want { // some for the start, and then one for each probe
		t.Errorf("%d connections in %d s at one probe per second, want at most %d", got, seconds, want)
	}
	p.end(t)
}

func TestRunReplacesSilentConnections(t *testing.T) {
	testenv.Integration(t)
	t.Parallel()
	runThroughSilence(t)
}

func TestAccuracyRunReplacesSilentConnections(t *testing.T) {
	testenv.Accuracy(t)
	p, r, silence := runThroughSilence(t)
	if got := time.Duration(r.Gaps.Max) * time.Millisecond; (got - silence.length()).Abs() > time.Second/2 {
		t.Errorf("the longest outage is %v, want the %v of silence ± 500ms", got, silence.length())
	}
	if p.countLines(outageLine.begins) == 0 || p.countLines(outageLine.counts) != 1 {
		t.Errorf("live lines %v, want one when the outage begins, and one when it ends", p.lines())
	}
}

// runThroughSilence checks that nines run reports an outage as it happens, and ends it by replacing
// connections that never respond again.
func runThroughSilence(t *testing.T) (*watchProcess, *watchRecord, knownFault) {
	proxy, scenario := newFaultyProxy(t, startRedis(t).address), filepath.Join(t.TempDir(), "quiet.yaml")
	write(t, scenario, "duration: 10m\nwarmup: 0s\nfaults: []\n")
	p := startNines(t, "run", scenario, "--systems", "redis", "--endpoints", proxy.address, "--repeat", "1")
	p.awaitText(t, " 600 s") // a progress line
	proxy.awaitConnections(t, 5)
	silence := p.inject(t, proxy.silence())
	proxy.awaitConnections(t, 5)
	if code := p.interrupt(t); code != exit.Interrupted {
		t.Fatalf("exit code %d, want %d", code, exit.Interrupted)
	}
	r := readWatch(t, p.dir)
	noise.Only(t, &r.Summary)
	r.wantCovered(t, r.fullOutages(), silence)
	r.wantOnlyRealOutages(t, r.fullOutages())
	if !slices.ContainsFunc(r.Facts.Incidents, func(i results.Incident) bool { return i.Kind == results.EstablishedDown }) {
		t.Errorf("incidents %+v, want one of the kind %s", r.Facts.Incidents, results.EstablishedDown)
	}
	return p, r, silence
}
