//go:build unix

package cmd

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"nines/cmd/internal/exit"
	"nines/results"
	"nines/testbed/support/clitest"
)

const acceptUnknownQuota = "--accept-unknown-quota"

// wantEnding checks the exit code of a command, and that its output has all the texts.
func wantEnding(t *testing.T, code, want int, output string, texts ...string) {
	t.Helper()
	output = joinWords(output)
	if code != want || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(output, text) }) {
		t.Errorf("exit code %d, want %d and %q: %s", code, want, texts, output)
	}
}

func TestRedisWithoutInfo(t *testing.T) {
	clitest.Slow(t)
	s := standaloneRedis(t)
	s.allow(t, documentedRules(t, "A watch or a run"))
	access := []string{"--endpoints", "redis://app@" + s.address, "--credentials", credentialsFile(t, "REDISCLI_AUTH=madeup")}
	watch := slices.Concat([]string{"watch", "redis", "--lost"}, access)
	run := slices.Concat(strings.Fields("run steady --systems redis --rate 20 --duration 1s --repeat 1 --set warmup=0s --set workload.keys=500"), access)
	for _, args := range [][]string{watch, run} {
		p := startNines(t, args...)
		wantEnding(t, p.wait(t), exit.Usage, p.output(), "+info", acceptUnknownQuota)
	}
	if stats := s.do(t, "info", "commandstats"); strings.Contains(stats, "cmdstat_set:") {
		t.Errorf("a key was written: %s", stats)
	}
	for trial, args := range map[string][]string{"redis": append(watch, "--for", "1s"), "redis-1": run} {
		p := startNines(t, append(args, acceptUnknownQuota)...)
		completedTrial(t, p.dir, trial, p.wait(t), p.output(), tooShortForP99)
	}

	s.allow(t, []string{"+info"})
	p := startWatch(t, watch[1:]...)
	s.allow(t, []string{"-info"})
	wantEnding(t, p.wait(t), exit.Invalid, p.output(), "+info", acceptUnknownQuota)
	if keys := s.do(t, "keys", "*"); keys != "" {
		t.Errorf("keys are left: %.200s", keys)
	}
}

// wantStopForSpace checks that a watch with strict thresholds has stopped, and blames nothing on the server.
func wantStopForSpace(t *testing.T, fill func(), sign string, args ...string) *results.Facts {
	t.Helper()
	p := startWatch(t, append(args, "--threshold", "error_rate = 0")...)
	fill()
	wantEnding(t, p.wait(t), exit.Invalid, p.output(), "out of space", sign)
	r := readWatch(t, p.dir)
	if len(r.Facts.Errors) > 0 {
		t.Errorf("the server is blamed for %v", r.Facts.Errors)
	}
	return &r.Facts
}

// These watches overwrite a few keys, or cannot see the limit, so only the server's error stops them.
func TestOutOfSpace(t *testing.T) {
	clitest.Slow(t)
	t.Run("redis", func(t *testing.T) {
		t.Parallel()
		s := standaloneRedis(t)
		limit := func(bytes string) { s.do(t, "config", "set", "maxmemory", bytes) }
		wantStopForSpace(t, func() { limit("1") }, "OOM", "redis", "--endpoints", s.endpoints)
		_, errs, code := nines(t, s.watch(t.TempDir())...)
		wantEnding(t, code, exit.Usage, errs, "out of space", "--read-only")
		reader := startWatch(t, "redis", "--endpoints", s.endpoints, "--read-only", "--for", "500ms")
		if reader.wait(t); readWatch(t, reader.dir).Facts.Interrupted != nil {
			t.Errorf("a read-only watch has stopped: %s", reader.output())
		}

		run := []string{"run", "steady", "--systems", "redis", "--endpoints", s.endpoints, "--duration", "10m"}
		const onlyAgents = "--rate 50 --set load.agents=1 --set probes.rate=0.1 --set workload.preload=false"
		for _, more := range []string{"", onlyAgents} {
			limit("0")
			p := startNines(t, slices.Concat(run, strings.Fields(more))...)
			clitest.Await(t, "the run writes", func() bool { return strings.Count(s.do(t, "keys", "*"), "nines/") > 1 })
			limit("1")
			wantEnding(t, p.wait(t), exit.Usage, p.output(), "stopped writing", "out of space", "OOM")
			if keys := s.do(t, "keys", "*"); keys != "" {
				t.Errorf("keys are left: %.200s", keys)
			}
		}
	})
	t.Run("postgresql", func(t *testing.T) {
		t.Parallel()
		s := standalonePostgreSQL(t)
		s.do(t, "create function fail() returns trigger language plpgsql as $$ begin raise disk_full; end $$")
		const tables = "select tablename from pg_tables where tablename like 'nines%'"
		fill := func() {
			s.do(t, `create trigger fail before insert or update on "`+s.do(t, tables)+`" execute function fail()`)
		}
		wantStopForSpace(t, fill, "53100", "postgresql", "--endpoints", s.endpoints, "--lost")
		if left := s.do(t, tables); left != "" {
			t.Errorf("the table %s is left", left)
		}
	})
	t.Run("http", func(t *testing.T) {
		t.Parallel()
		const delay = 300 * time.Millisecond // of the error; long enough for an outage
		var full atomic.Bool
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if full.Load() {
				time.Sleep(delay)
				w.WriteHeader(http.StatusInsufficientStorage)
			}
		}))
		defer server.Close()
		f := wantStopForSpace(t, func() { full.Store(true) }, "507", "--http", server.URL, "--method", "PUT")
		if !slices.ContainsFunc(f.Away, func(a results.Away) bool { return a.To == f.Duration && a.To-a.From >= delay }) {
			t.Errorf("of %v, only %+v is not counted; want the wait for the error", f.Duration, f.Away)
		}
	})
}
