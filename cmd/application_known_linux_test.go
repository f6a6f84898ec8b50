package cmd

import (
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/analysis"
	"nines/bench"
	"nines/cmd/internal/resultdir"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/clitest"
)

const notRecovered = "The database recovered, and the application did not"

// needsPython marks a test whose application imports a module, and returns the interpreter that has Debian's modules.
func needsPython(t *testing.T, module string) string {
	t.Helper()
	python := testenv.Program(t, "/usr/bin/python3")
	if out, err := exec.Command(python, "-c", "import "+module).CombinedOutput(); err != nil {
		testenv.Require(t, fmt.Errorf("the Python module %s: %s", module, out))
	}
	return python
}

// An applicationTrial is the only trial of a run with one instance of an application.
type applicationTrial struct {
	analysis.Summary
	dir, log string
	output   string // on one line
}

func runApplication(t *testing.T, system string, args ...string) applicationTrial {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "run")
	out, errs, code := nines(t, slices.Concat([]string{"run"}, args, []string{"--out", dir, "--set", "settle=4m", "--set", "probes.rate=10"})...)
	r := applicationTrial{Summary: completedTrial(t, dir, system+"-1", code, out+errs, tooShortForP99), dir: resultdir.TrialPath(dir, system+"-1")}
	log, err := os.ReadFile(filepath.Join(r.dir, "nodes", "app1.log"))
	if err != nil || r.Application == nil || r.Writes == nil {
		t.Fatalf("the application was not measured: %v\n%s", err, out+errs)
	}
	r.log, r.output = string(log), strings.Join(strings.Fields(out), " ")
	return r
}

// logged returns the numbers that follow a phrase in the application's log.
func (r *applicationTrial) logged(phrase string) (all []float64) {
	for _, m := range regexp.MustCompile(phrase+` (\d+\.\d+)`).FindAllStringSubmatch(r.log, -1) {
		x, _ := strconv.ParseFloat(m[1], 64)
		all = append(all, x)
	}
	return all
}

func seconds(ms analysis.MS) float64 { return float64(ms) / 1000 }

// TestReconnectingApplication crashes the leader under an application that reconnects every 5 s, or never.
func TestReconnectingApplication(t *testing.T) {
	clitest.Slow(t)
	for _, c := range []struct {
		system, settings, module string
		failover                 string // far more than the database needs
	}{
		{"redis", "down-after: 2s, config: {sentinel: {failover-timeout: 3000}}", "redis", "30s"},
		{"patroni", "ttl: 20s, loop_wait: 1s, retry_timeout: 3s", "psycopg", "60s"},
		{"mysql", "expel_timeout: 0", "pymysql", "45s"},
	} {
		for _, delay := range []string{"5", "never"} {
			t.Run(c.system+"/"+delay, func(t *testing.T) {
				needsSystem(t, c.system)
				python := needsPython(t, c.module)
				if c.system == "mysql" || c.system == "patroni" && delay == "never" {
					testenv.Long(t)
				}
				t.Parallel()
				script, err := filepath.Abs("testdata/application/reconnect.py")
				if err != nil {
					t.Fatal(err)
				}
				length, recovery := "2m", "2m"
				if delay == "never" {
					length, recovery = c.failover, "5s"
				}
				file := filepath.Join(t.TempDir(), "s.yaml")
				scenario := fmt.Sprintf(`
systems: [{system: %s, %s}]
application:
  command: [%q, %q, %q]
  env: {DELAY: %q}
  write: {put: "/{{.Key}}", body: "{{.Value}}"}
  read: {get: "/{{.Key}}", absent: 404}
load: {rate: 30, arrivals: constant}
faults: [{at: 3s, for: %s, fault: crash(leader), episodes: 1, hold: 2s, recover: %s, rest: 1s}]
`, c.system, c.settings, python, script, c.system, delay, length, recovery)
				if err := os.WriteFile(file, []byte(scenario), 0o600); err != nil {
					t.Fatal(err)
				}
				wantReconnect(t, runApplication(t, c.system, file), delay != "never")
			})
		}
	}
}

func wantReconnect(t *testing.T, r applicationTrial, reconnects bool) {
	e := r.Episodes[0]
	database, application := seconds(e.OutWrites.Total), seconds(e.OutApplication.Longest)
	t.Logf("the database was down for %.2f s, and the application for %.2f s", database, application)
	if database < 1 || e.OutWrites.Censored || e.OutApplication.Censored == reconnects || strings.Contains(r.output, notRecovered) == reconnects {
		t.Fatalf("database %+v, application %+v\n%s", e.OutWrites, *e.OutApplication, r.output)
	}
	if !reconnects {
		return
	}
	// On a busy machine the application needs longer than its delay, in the attempt that just fails and in the next one.
	rounds := r.logged("waited and tried for")
	overrun := 2 * (slices.Max(append(rounds, 5)) - 5)
	margin := 1 + overrun + 2*seconds(r.Lag.Max)
	if application > database+5+margin || application < 5*float64(len(rounds))-margin {
		t.Errorf("want at most 5 s more than the database, and all of its rounds %.2f, within %.2f s", rounds, margin)
	}
}

// TestOrdersOfTheGuide stalls the replication under the example application, and then crashes the primary.
// It does not run beside other tests, which on two slow CPUs leave its servers no healthy baseline.
func TestOrdersOfTheGuide(t *testing.T) {
	for _, replication := range []string{"asynchronous", "synchronous"} {
		t.Run(replication, func(t *testing.T) {
			needsSystem(t, "patroni")
			python := needsPython(t, "psycopg_pool")
			testenv.Program(t, "curl")
			t.Parallel()
			withCurl, err := filepath.Abs("testdata/application/with-curl.sh")
			if err != nil {
				t.Fatal(err)
			}
			r := runApplication(t, "patroni", "../docs/example/orders.yaml", "--duration", "70s", "--set", "matrix=",
				"--set", "systems[0].retry_timeout=8s", // the isolated primary goes on for that long, so that a busy machine also has orders in the stall
				"--set", "systems[0].replication="+replication, "--set", "application.instances=1", "--set", "application.env={RECONNECT_TIMEOUT: 2}",
				"--set", fmt.Sprintf("application.command=[%q, %q, orders.py]", withCurl, python),
				"--set", "faults=[{at: 4s, for: 64s, fault: isolate(leader)}, {at: 10s, for: 58s, fault: crash(leader)}]")
			wantLostOrders(t, r, replication == "asynchronous")
			wantAgreementWithCurl(t, r)
		})
	}
}

// wantLostOrders checks the count of lost orders against the samples. If loses is set, those that were acknowledged
// between the two faults must be among them.
func wantLostOrders(t *testing.T, r applicationTrial, loses bool) {
	record, err := results.ReadTrial(r.dir)
	if err != nil {
		t.Fatal(err)
	}
	samples, err := results.ReadSamples(filepath.Join(r.dir, results.SamplesFile))
	if err != nil {
		t.Fatal(err)
	}
	kept := map[uint64]bool{}
	for _, s := range samples {
		kept[s.Key] = kept[s.Key] || s.Class == bench.Final && s.Outcome == bench.OK && s.Result != bench.IdleValue
	}
	var missing, stalled, stalledButKept int
	for _, s := range samples {
		if s.Class != bench.Main || s.Kind != bench.Write || s.Outcome != bench.OK {
			continue
		}
		inStall := s.Sent > record.Faults[0].Injected && s.Done < record.Faults[1].Start
		switch {
		case inStall && kept[s.Key]:
			stalledButKept++
		case inStall:
			stalled++
			missing++
		case !kept[s.Key]:
			missing++
		}
	}
	t.Logf("%d orders were acknowledged during the stall, and %d are reported lost", stalled, r.Writes.Workload)
	if r.Writes.Workload != missing || r.Writes.Unread > 0 || stalledButKept > 0 || (stalled > 0) != loses || (r.Writes.Lost > 0) != loses {
		t.Errorf("%d orders are missing, and %d of the stall survived: %+v\n%s", missing, stalledButKept, *r.Writes, r.output)
	}
}

// wantAgreementWithCurl compares the application's longest outage with the longest pause between the successes of curl.
func wantAgreementWithCurl(t *testing.T, r applicationTrial) {
	firstProcess := regexp.MustCompile(`curl \d+`).FindString(r.log) // the instance is restarted before the final reads
	longestPause := func(times []float64) (longest float64) {
		slices.Sort(times)
		for i := 1; i < len(times); i++ {
			longest = max(longest, times[i]-times[i-1])
		}
		return longest
	}
	byCurl, own := longestPause(r.logged(firstProcess+" served")), seconds(r.Application.Max)
	late := max(0, longestPause(r.logged(firstProcess+" sent"))-0.2) + seconds(r.Lag.Max) // a busy machine delays either client
	t.Logf("the application was down for %.2f s, and for %.2f s according to curl; requests were up to %.2f s late", own, byCurl, late)
	if own < 10 || math.Abs(own-byCurl) > 1+2*late {
		t.Errorf("want a failover, and agreement within 1 s\n%s", r.output)
	}
}
