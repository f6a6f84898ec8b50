package watch

import (
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"pgregory.net/rapid"

	"nines/bench"
	"nines/testbed/support/golden"
	"nines/testbed/support/property"
)

// An exposed is a parsed scrape: values by series, and types by family.
type exposed struct {
	values map[string]float64
	kinds  map[string]string
}

func parse(text string) (exposed, error) {
	e := exposed{map[string]float64{}, map[string]string{}}
	parser := expfmt.NewTextParser(model.LegacyValidation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(text))
	if err != nil {
		return e, err
	}
	for name, f := range families {
		e.kinds[name] = strings.ToLower(f.GetType().String())
	}
	for line := range strings.Lines(text) {
		if i := strings.LastIndexByte(line, ' '); line[0] != '#' {
			if e.values[line[:i]], err = strconv.ParseFloat(strings.TrimSpace(line[i:]), 64); err != nil {
				return e, err
			}
		}
	}
	return e, nil
}

// released are the metric families that dashboards rely on, with their types.
var released = map[string]string{
	"nines_run_trials": "gauge", "nines_run_trial": "gauge",
	"nines_trial_phase": "gauge", "nines_trial_time_seconds": "gauge", "nines_trial_episode": "gauge",
	"nines_operations_due_total": "counter", "nines_operations_total": "counter", "nines_operations_good_total": "counter",
	"nines_response_seconds": "histogram", "nines_send_lag_seconds": "histogram",
	"nines_node_up": "gauge", "nines_node_leads": "gauge", "nines_node_term": "gauge", "nines_fault_in_force": "gauge",
	"nines_outages_total": "counter", "nines_outage_seconds_total": "counter",
	"nines_outage_longest_seconds": "gauge", "nines_outage_seconds": "gauge",
}

// Every family is served, whatever bytes the names from the user contain.
func TestExpositionParses(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		name := rapid.Custom(func(t *rapid.T) string {
			return string(rapid.SliceOf(rapid.Byte()).Draw(t, "bytes")) + rapid.String().Draw(t, "text")
		})
		tally := NewTally(time.Second, []string{name.Draw(t, "node")}, []string{name.Draw(t, "fault")})
		if err := tally.Record(samples(t)); err != nil {
			t.Fatal(err)
		}
		tally.Ended(name.Draw(t, "outage"), time.Second)
		trial := Trial{Name: name.Draw(t, "trial"), System: name.Draw(t, "system"), Phase: "measuring", View: *tally.View()}
		response := httptest.NewRecorder()
		handler(func() (Run, []Trial) { return Run{1, 1}, []Trial{trial} }).ServeHTTP(response, httptest.NewRequest("GET", Path, nil))
		e, err := parse(response.Body.String())
		if err != nil {
			t.Fatal(err)
		}
		if !maps.Equal(e.kinds, released) {
			t.Fatalf("families %v, want %v", e.kinds, released)
		}
	})
}

func TestHistogramBuckets(t *testing.T) {
	exported, _ := twoTrials(t)
	want := strings.Fields("5e-05 0.0001 0.00025 0.0005 0.001 0.0025 0.005 0.01 0.025 0.05 0.1 0.25 0.5 1 2.5 5 10 +Inf")
	slices.Sort(want)
	for _, name := range []string{"nines_response_seconds_bucket", "nines_send_lag_seconds_bucket"} {
		if got := slices.Compact(slices.Sorted(slices.Values(exported[name]["le"]))); !slices.Equal(got, want) {
			t.Errorf("%s has the buckets %v, want %v", name, got, want)
		}
	}
}

func TestRestartedTrialReplacesItsFirstAttempt(t *testing.T) {
	s, err := Listen("0")
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for _, phase := range []string{"measuring", "starting"} {
		s.Begin(Run{Trials: 1, Trial: 1}, Trial{Name: "a-1", System: "a", Phase: phase})
	}
	got := scrape(t, s).values
	if got[`nines_trial_phase{phase="starting",system="a",trial="a-1"}`] != 1 || got[`nines_trial_phase{phase="measuring",system="a",trial="a-1"}`] != 0 {
		t.Errorf("want only the second attempt in %v", got)
	}
}

func get(t *testing.T, url string) (string, *http.Response) {
	t.Helper()
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	r, err := client.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Body.Close()
	b, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(b), r
}

func scrape(t *testing.T, s *Server) exposed {
	t.Helper()
	text, r := get(t, s.URL())
	if r.StatusCode != http.StatusOK || !strings.HasPrefix(r.Header.Get("Content-Type"), "text/plain; version=0.0.4") {
		t.Errorf("%s, %s", r.Status, r.Header.Get("Content-Type"))
	}
	e, err := parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func TestServer(t *testing.T) {
	s, err := Listen("0")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(s.URL(), "http://127.0.0.1:") {
		t.Errorf("without a host it is at %s", s.URL())
	}
	scrape(t, s) // a scrape must work before the first trial begins
	tally := NewTally(time.Second, []string{"n1", "n2"}, []string{"kill(leader)"})
	tally.Event(bench.Event{Node: "n2", Kind: bench.EventLeader, Term: 2})
	tally.Fault(bench.Interval{Fault: "kill(leader)"}, true)
	_ = tally.Record([]bench.Sample{
		{Class: bench.Main, Outcome: bench.OK, Sent: 10 * time.Microsecond, Done: 3 * time.Millisecond},
		{Class: bench.Main, Outcome: bench.OK, Sent: 10 * time.Microsecond, Done: 2 * time.Second},
		{Class: bench.Main, Outcome: bench.Unknown, Sent: 10 * time.Microsecond, Done: time.Minute},
	})
	s.Begin(Run{Trials: 2, Trial: 1}, Trial{Name: "a-1", System: "a", Phase: "starting"})
	s.Update("measuring", 1500*time.Millisecond, 0, tally.View())
	s.Update("settling", 2500*time.Millisecond, 3, nil) // an update without a new view
	want := map[string]float64{
		`nines_run_trials`: 2,
		`nines_trial_phase{phase="settling",system="a",trial="a-1"}`:                          1,
		`nines_trial_time_seconds{system="a",trial="a-1"}`:                                    2.5,
		`nines_trial_episode{system="a",trial="a-1"}`:                                         3,
		`nines_operations_due_total{period="measured",system="a",trial="a-1"}`:                3,
		`nines_operations_total{outcome="ok",period="measured",system="a",trial="a-1"}`:       2,
		`nines_operations_total{outcome="unknown",period="measured",system="a",trial="a-1"}`:  1,
		`nines_operations_good_total{period="measured",system="a",trial="a-1"}`:               1,
		`nines_response_seconds_bucket{period="measured",system="a",trial="a-1",le="0.0025"}`: 0,
		`nines_response_seconds_bucket{period="measured",system="a",trial="a-1",le="0.005"}`:  1,
		`nines_response_seconds_bucket{period="measured",system="a",trial="a-1",le="10"}`:     2,
		`nines_response_seconds_bucket{period="measured",system="a",trial="a-1",le="+Inf"}`:   3,
		`nines_response_seconds_count{period="measured",system="a",trial="a-1"}`:              3,
		`nines_response_seconds_sum{period="measured",system="a",trial="a-1"}`:                2.003,
		`nines_send_lag_seconds_bucket{period="measured",system="a",trial="a-1",le="5e-05"}`:  3,
		`nines_node_leads{node="n1",system="a",trial="a-1"}`:                                  0,
		`nines_node_leads{node="n2",system="a",trial="a-1"}`:                                  1,
		`nines_node_term{node="n2",system="a",trial="a-1"}`:                                   2,
		`nines_node_up{node="n1",system="a",trial="a-1"}`:                                     1,
		`nines_fault_in_force{fault="kill(leader)",system="a",trial="a-1"}`:                   1,
	}
	got := scrape(t, s)
	for key, v := range want {
		if have, ok := got.values[key]; !ok || have != v {
			t.Errorf("%s is %v (there: %v), want %v", key, have, ok, v)
		}
	}

	s.End("analysing")
	for i, name := range []string{"b-1", "c-1"} {
		s.Begin(Run{Trials: 3, Trial: i + 2}, Trial{Name: name, System: "b", Phase: "starting"})
		got = scrape(t, s)
		if _, ok := got.values[`nines_operations_total{outcome="ok",period="measured",system="a",trial="a-1"}`]; ok != (i == 0) {
			t.Errorf("while %s runs, the trial a-1 is shown: %v", name, ok)
		}
		if v := got.values[`nines_fault_in_force{fault="kill(leader)",system="a",trial="a-1"}`]; v != 0 {
			t.Errorf("a fault of a trial that has ended is in force %v times", v)
		}
	}
	if _, r := get(t, strings.TrimSuffix(s.URL(), Path)+"/other"); r.StatusCode != http.StatusNotFound {
		t.Errorf("another path: %s", r.Status)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	if c, err := net.DialTimeout("tcp", s.listener.Addr().String(), time.Second); err == nil {
		c.Close()
		t.Error("it still listens after Close")
	}
}

func TestListenRefuses(t *testing.T) {
	messages := golden.Open(t)
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	_, port, _ := net.SplitHostPort(taken.Addr().String())
	for _, address := range []string{
		port,
		"127.0.0.1",
		"http://x:1/",
		"localhost:http",
		"70000",
		"",
		"[::1:5",
	} {
		s, err := Listen(address)
		if err == nil {
			s.Close()
		}
		name := address
		if address == port {
			name = "a port in use"
		}
		messages.Error(t, name, err)
	}
}

func TestComplete(t *testing.T) {
	for address, want := range map[string]string{
		"9464": "127.0.0.1:9464", ":9464": "127.0.0.1:9464", "0.0.0.0:9464": "0.0.0.0:9464", "[::]:1": "[::]:1", "localhost:0": "localhost:0",
	} {
		if got, err := complete(address); err != nil || got != want {
			t.Errorf("%q is %q, %v; want %q", address, got, err, want)
		}
	}
}

// A nil Server accepts every call and does nothing.
func TestNilServer(t *testing.T) {
	var s *Server
	s.Begin(Run{}, Trial{})
	s.Update("measuring", 0, 0, &View{})
	s.End("analysing")
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}
