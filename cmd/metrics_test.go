package cmd

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"nines/analysis"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// TestMetrics scrapes a run of many trials. Once a trial has started, the counts of the previous one must
// equal its summary.
func TestMetrics(t *testing.T) {
	for _, kind := range []string{"real", "virtual"} {
		t.Run(kind, func(t *testing.T) {
			clitest.Slow(t)
			dir := filepath.Join(t.TempDir(), "run")
			p := startProcess(t, shortRunArgs(dir, "--systems", "single", "--repeat", "200", "--time", kind, "--metrics", "127.0.0.1:0",
				"--set", "warmup=200ms", "--set", "faults=[{at: 200ms, for: 100ms, fault: kill(leader)}]")...)
			scraped := awaitMetrics(t, p, "a trial is complete", func(values map[string]float64) bool { return values["nines_run_trial"] >= 2 })
			previous := fmt.Sprintf("single-%.0f", scraped[`nines_run_trial`]-1)
			clitest.Await(t, previous+" is analyzed", func() bool {
				return clitest.Exists(filepath.Join(resultdir.TrialPath(dir, previous), results.TrialSummaryFile))
			})
			if code, _ := p.signal(t, syscall.SIGINT); code != exit.Interrupted {
				t.Errorf("exit code %d, want %d:\n%s", code, exit.Interrupted, &p.err)
			}
			last := func(name, labels string) float64 {
				v, ok := scraped[series(name+`{trial="`+previous+`",system="single"`+labels+"}")]
				if !ok {
					t.Errorf("no %s{%s} in %v", name, labels, scraped)
				}
				return v
			}
			var s analysis.Summary
			if err := results.ReadTrialSummary(resultdir.TrialPath(dir, previous), &s); err != nil {
				t.Fatal(err)
			}
			for _, c := range []struct {
				name, labels string
				want         uint64
			}{
				{"nines_operations_due_total", "", s.Counts.Due},
				{"nines_operations_good_total", "", s.Counts.Good},
				{"nines_operations_total", `,outcome="ok"`, s.Counts.OK},
				{"nines_operations_total", `,outcome="rejected"`, s.Counts.Rejected},
				{"nines_operations_total", `,outcome="unknown"`, s.Counts.Unknown},
				{"nines_operations_total", `,outcome="dropped"`, s.Counts.Dropped},
				{"nines_response_seconds_count", "", s.Counts.Due},
				{"nines_response_seconds_bucket", `,le="+Inf"`, s.Counts.Due},
			} {
				if got := last(c.name, `,period="measured"`+c.labels); got != float64(c.want) {
					t.Errorf("%s%s: %v, and the summary has %d", c.name, c.labels, got, c.want)
				}
			}
			if last("nines_operations_due_total", `,period="warmup"`) == 0 || last("nines_fault_in_force", `,fault="kill(leader)"`) != 0 {
				t.Errorf("no warm-up, or a fault that is in force for ever: %v", scraped)
			}
			clitest.WantNoLeftovers(t, dir)
		})
	}
}

// pollInterval is how often a test requests a page or reads results, which takes CPU time.
const pollInterval = 100 * time.Millisecond

// awaitMetrics scrapes a run with --metrics until the values satisfy a condition, and returns them.
func awaitMetrics(t *testing.T, p *process, what string, is func(values map[string]float64) bool) (values map[string]float64) {
	t.Helper()
	printed := regexp.MustCompile(`http://127\.0\.0\.1:\d+/metrics`)
	clitest.Await(t, "it says where its metrics are", func() bool { return printed.MatchString(p.err.String()) })
	clitest.AwaitEvery(t, pollInterval, what, func() bool {
		values = scrape(t, printed.FindString(p.err.String()))
		return is(values)
	})
	return values
}

var seriesLabel = regexp.MustCompile(`\w+="[^"]*"`)

// series returns a Prometheus series name with its labels sorted, for use as a map key.
func series(text string) string {
	name, _, _ := strings.Cut(text, "{")
	labels := seriesLabel.FindAllString(text, -1)
	slices.Sort(labels)
	return name + strings.Join(labels, "")
}

// scrape returns the values by name and labels, or nil if the server does not respond.
func scrape(t *testing.T, url string) map[string]float64 {
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	r, err := client.Get(url)
	if err != nil {
		return nil
	}
	defer r.Body.Close()
	values := map[string]float64{}
	for lines := bufio.NewScanner(r.Body); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "#") {
			continue
		}
		i := strings.LastIndexByte(lines.Text(), ' ')
		if values[series(lines.Text()[:i])], err = strconv.ParseFloat(lines.Text()[i+1:], 64); err != nil {
			t.Error(err)
		}
	}
	_, _ = io.Copy(io.Discard, r.Body)
	return values
}

// An unusable metrics address is reported before anything starts.
func TestMetricsPortInUse(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	messages := golden.Open(t)
	dir := filepath.Join(t.TempDir(), "run")
	for _, command := range []string{"run", "saturate"} {
		_, errs, code := nines(t, command, "--out", dir, "--metrics", l.Addr().String())
		if code != exit.Usage || !strings.Contains(errs, l.Addr().String()) {
			t.Errorf("%s: exit code %d: %s", command, code, errs)
		}
		messages.Check(t, command, errs)
		if _, err := os.Stat(dir); !os.IsNotExist(err) {
			t.Errorf("%s left %s: %v", command, dir, err)
		}
	}
}
