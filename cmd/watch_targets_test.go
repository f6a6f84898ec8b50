//go:build unix

package cmd

import (
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"nines/bench"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// TestWatchHTTPRequests checks that every --http target gets the request as described, and that the
// secrets in it appear in no output and no file.
func TestWatchHTTPRequests(t *testing.T) {
	clitest.Slow(t)
	const want = `PUT shop.example application/json Bearer madeup1 madeup2 madeup3 {"password":"madeup4"}`
	headers := filepath.Join(t.TempDir(), "headers")
	if err := os.WriteFile(headers, []byte("Host: shop.example\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	args := []string{
		"--method", "put", "--header", "Authorization: Bearer madeup1", "--header", "@" + headers,
		"--header", "X-Custom: madeup2", "--data", `{"password":"madeup4"}`,
	}
	var requests [2]atomic.Int64
	for i := range requests {
		s := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, q *http.Request) {
			body, err := io.ReadAll(q.Body)
			got := strings.Join([]string{q.Method, q.Host, q.Header.Get("Content-Type"), q.Header.Get("Authorization"), q.Header.Get("X-Custom"), q.URL.Query().Get("api_key"), string(body)}, " ")
			if requests[i].Add(1); err == nil && got != want {
				t.Errorf("got the request %s, want %s", got, want)
			}
		}))
		t.Cleanup(s.Close)
		args = append(args, "--http", s.URL+"/?api_key=madeup3")
	}
	p := startWatch(t, args...)
	p.await(t, "both targets have got 10 requests", func() bool { return requests[0].Load() >= 10 && requests[1].Load() >= 10 })
	if p.end(t); strings.Contains(p.output(), "madeup") {
		t.Error("the output contains a secret")
	}
	err := filepath.WalkDir(p.dir, func(path string, _ fs.DirEntry, err error) error {
		if content, _ := os.ReadFile(path); strings.Contains(string(content), "madeup") {
			t.Errorf("%s contains a secret", path)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

// checkConnectionStrings checks that the user and the database in a connection string take
// precedence over those in the credentials file, which do not exist. It leaves the database read-only.
func checkConnectionStrings(t *testing.T, s *standalone) {
	file := filepath.Join(t.TempDir(), "credentials")
	if err := os.WriteFile(file, []byte("PGUSER=nobody\nPGDATABASE=none\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, endpoints := range []string{
		s.endpoints,
		"postgres://app@" + newStandalone(t, "").address + "," + s.address + "/shop?target_session_attrs=read-write&keepalives=1",
		"host=127.0.0.1 port=" + s.port + " user=app dbname='shop'",
	} {
		if _, errs, code := nines(t, "cleanup", "postgres", "--endpoints", endpoints, "--credentials", file); code != exit.OK {
			t.Errorf("%s: exit code %d, want 0: %s", endpoints, code, errs)
		}
	}
	s.do(t, "create publication everything for all tables")
	if _, errs, code := nines(t, s.watch(t.TempDir(), "--for", "1s")...); code != exit.Usage || !strings.Contains(errs, "everything") || s.stored(t) != "" {
		t.Errorf("a table must not be created where it would be published: exit code %d: %s", code, errs)
	}
	s.do(t, "alter database shop set default_transaction_read_only = on")
	dir := filepath.Join(t.TempDir(), "run")
	_, errs, code := nines(t, "run", "steady", "--systems", "postgresql", "--endpoints", s.endpoints, "--read-only", "--duration", "1s", "--set", "warmup=0s", "--repeat", "1", "--out", dir)
	clitest.WantCompleted(t, dir, code, errs, "enough operations")
	samples, err := results.ReadSamples(filepath.Join(resultdir.TrialPath(dir, "postgresql-1"), results.SamplesFile))
	if err != nil {
		t.Fatal(err)
	}
	if slices.ContainsFunc(samples, func(s bench.Sample) bool { return s.Kind != bench.Read }) ||
		!slices.ContainsFunc(samples, func(s bench.Sample) bool { return s.Outcome == bench.OK }) {
		t.Errorf("want a read-only run to send only reads, and a read-only database to serve them: %s", errs)
	}
}

// TestWatchRedisURL uses the database and the user of a URL. That user may not run INFO.
func TestWatchRedisURL(t *testing.T) {
	clitest.Slow(t)
	s, dir := standaloneRedis(t), filepath.Join(t.TempDir(), "run")
	s.do(t, "acl", "setuser", "app", "on", ">madeup", "~nines/*", "+@all", "-@dangerous")
	file := filepath.Join(t.TempDir(), "credentials")
	if err := os.WriteFile(file, []byte("REDISCLI_AUTH=madeup\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.endpoints = "redis://app@" + s.address + "/3"
	p := startProcess(t, s.watch(dir, "--credentials", file)...)
	s.await(t, "nines/", "-n", "3", "keys", "*")
	s.await(t, "user=app", "client", "list")
	awaitCheckpoint(t, dir)
	code, _ := p.signal(t, syscall.SIGINT)
	clitest.WantCompleted(t, dir, code, p.err.String())
	if keys, denied := s.do(t, "-n", "3", "keys", "*"), s.do(t, "acl", "log"); keys != "" || denied != "" {
		t.Errorf("keys %q are left and commands %q were denied, want neither", keys, denied)
	}
}

// TestWatchSentinel checks that a watch follows a failover to the master that the Sentinel names.
func TestWatchSentinel(t *testing.T) {
	clitest.Slow(t)
	master := standaloneRedis(t, "--repl-diskless-sync-delay", "0")
	replica, other := standaloneRedis(t, "--replicaof", "127.0.0.1", master.port), standaloneRedis(t)
	replica.await(t, "master_link_status:up", "info")
	reader := startWatch(t, "redis", "--endpoints", replica.address, "--read-only") // as through a reader endpoint
	gets := regexp.MustCompile(`cmdstat_get:calls=\d\d`)
	reader.await(t, "the replica has served 10 reads", func() bool { return gets.MatchString(replica.do(t, "info", "commandstats")) })
	if r := reader.end(t); r.Counts.OK == 0 || r.Counts.Rejected > 0 {
		t.Errorf("a read-only watch of a replica has the outcomes %+v, want successes and no rejections", r.Counts)
	}
	// The Sentinel cannot demote the old master, which keeps accepting writes. So only the Sentinel can tell the watch to move.
	master.do(t, "acl", "setuser", "default", "-replicaof", "-slaveof")
	config := filepath.Join(t.TempDir(), "sentinel.conf")
	if err := os.WriteFile(config, fmt.Appendf(nil, "sentinel monitor main 127.0.0.1 %s 1\nsentinel monitor other 127.0.0.1 %s 1\n", master.port, other.port), 0o600); err != nil {
		t.Fatal(err)
	}
	s, messages := standaloneRedis(t, config, "--sentinel"), golden.Open(t)
	for _, endpoints := range []string{s.address, "redis://" + s.address + "?master_name=mian", s.address + "," + master.address} {
		wantNothingStarted(t, messages, "watch", "redis", "--endpoints", endpoints)
	}
	p := startWatch(t, "redis", "--endpoints", "redis://"+s.address+"/0?master_name=main")
	replica.await(t, "nines/", "keys", "*")
	s.await(t, "OK", "sentinel", "failover", "main")
	s.await(t, replica.port, "sentinel", "get-master-addr-by-name", "main")
	replica.do(t, "flushall")
	p.await(t, "the watch writes to the new master", func() bool { return replica.do(t, "keys", "*") != "" })
	if role := master.do(t, "role"); !strings.HasPrefix(role, "master") {
		t.Errorf("the old master has the role %q, want it to remain a master in this test", role)
	}
	p.end(t)
	if keys := replica.do(t, "keys", "*") + other.do(t, "keys", "*"); keys != "" {
		t.Errorf("keys are left, want none: %s", keys)
	}
}
