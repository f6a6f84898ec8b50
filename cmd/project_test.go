package cmd

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/analysis/project"
	"nines/analysis/report"
	"nines/cmd/internal/exit"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// TestProjectOutages projects outages from a CSV file. The expected values are derived in TestFormulas
// of package project: mean 33 s, standard deviation 50.186 s, 5.98 nines.
func TestProjectOutages(t *testing.T) {
	dir := t.TempDir()
	csv, rates := filepath.Join(dir, "db.csv"), filepath.Join(dir, "rates.yaml")
	write(t, csv, "class,outage_s\na,1\na,2\na,3\nb,0\nb,100\n")
	write(t, rates, "a: {per_year: 4}\nb: {per_year: 0.5}\n")
	out, errs, code := nines(t, "project", csv, "--rates", rates, "--years", "100", "--json")
	if code != exit.OK || errs != "" {
		t.Fatalf("exit code %d: %s", code, errs)
	}
	var got []struct {
		System string
		Mid    struct {
			Expected     float64 `json:"expected_s"`
			SD           float64 `json:"sd_s"`
			Lo           float64 `json:"lo_s"`
			Hi           float64 `json:"hi_s"`
			Availability float64
			Nines        float64
			NoOutage     float64 `json:"p_no_outage"`
		}
	}
	if err := json.Unmarshal([]byte(out), &got); err != nil || len(got) != 1 {
		t.Fatalf("%v: %s", err, out)
	}
	m := got[0].Mid
	for _, c := range []struct{ got, want float64 }{
		{m.Expected, 33}, {m.SD, 50.18632}, {m.Availability, 1 - 33.0/31536000}, {m.Nines, 5.98029}, {m.NoOutage, 0.0142642},
	} {
		if math.Abs(c.got-c.want) > 1e-5*c.want {
			t.Errorf("%v, want %v: %+v", c.got, c.want, m)
		}
	}
	if !(m.Lo < 33 && m.Hi > 33) {
		t.Errorf("the range is from %v to %v", m.Lo, m.Hi)
	}
	if got[0].System != "db" {
		t.Errorf("the system is called %q", got[0].System)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 2 {
		t.Errorf("left %v beside the outages", left)
	}
}

// TestProjectRun projects a virtual-time run, and writes the page to its results directory.
func TestProjectRun(t *testing.T) {
	clitest.Slow(t)
	messages := golden.Open(t)
	dir := filepath.Join(t.TempDir(), "run")
	if _, errs, code := nines(t, "run", "quickstart", "--time", "virtual", "--systems", "single", "--repeat", "2", "--rate", "50", "--duration", "12s", "-q",
		"--set", "faults=[{at: 2s, for: 1s, fault: kill(leader)}, {at: 6s, for: 2s, fault: kill(leader)}]", "--out", dir); code != exit.OK {
		t.Fatalf("exit code %d: %s", code, errs)
	}
	out, errs, code := nines(t, "project", dir, "--years", "100", "--json")
	if code != exit.OK || errs != "" {
		t.Fatalf("exit code %d: %s", code, errs)
	}
	var got []struct {
		System   string
		Modelled bool
		Episodes int
		Classes  []struct {
			Class string
			Bound project.Bound
		}
	}
	if err := json.Unmarshal([]byte(out), &got); err != nil || len(got) != 1 || len(got[0].Classes) != 2 { // two fault classes: crashes and planned restarts
		t.Fatalf("%v: %s", err, out)
	}
	// A single node is unavailable until it is repaired.
	if g := got[0]; !strings.HasPrefix(g.System, "single") || !g.Modelled || g.Episodes != 4 || g.Classes[0].Bound != project.RepairBound {
		t.Errorf("%+v", g)
	}
	messages.Check(t, "system", got[0].System)
	if _, err := os.Stat(filepath.Join(dir, report.ProjectionFile)); err != nil {
		t.Error(err)
	}
	same := dir + "-again"
	if err := os.CopyFS(same, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	for _, other := range []string{dir, dir + "/."} {
		wantUsageError(t, messages, "project", dir, other)
	}
	out, errs = exitsWith(t, exit.Usage, "project", dir, same)
	if out != "" {
		t.Errorf("a run and its copy are projected:\n%s", out)
	}
	messages.Check(t, "a copy of the run", golden.Words(errs))
	// Without its trials, a run has no evidence, whatever its derived files say.
	if err := os.RemoveAll(filepath.Join(same, results.TrialsDir)); err != nil {
		t.Fatal(err)
	}
	if out, errs = exitsWith(t, exit.Usage, "project", same); out != "" || !strings.Contains(errs, "its directory is missing") {
		t.Errorf("a run without its trials: %s%s", errs, out)
	}
}

func TestProjectRefused(t *testing.T) {
	messages := golden.Open(t)
	t.Chdir(t.TempDir())
	write(t, "o.csv", "class,outage_s\na,1\n")
	write(t, "bad.yaml", "a: {per_yaer: 1}\nb: {per_year: -1}\n")
	write(t, "none.yaml", "z: {per_year: 1}\n")
	write(t, "broken.csv", "class,outage_s\na,1\na,x\n")
	for _, args := range []string{
		"",
		".",
		"no.csv",
		"o.csv o.csv",
		"broken.csv",
		"o.csv --rates no.yaml",
		"o.csv --rates bad.yaml",
		"o.csv --rates none.yaml",
		"o.csv",
		"o.csv --slo 1",
		"o.csv --slo 0.5%",
		"o.csv --nodes 1000000000",
		"o.csv --slo 100",
		"o.csv --rates none.yaml --years 0",
		"o.csv --rates none.yaml --json --markdown",
		"o.csv --outage x",
	} {
		wantUsageError(t, messages, strings.Fields("project "+args)...)
	}
}

func TestProjectSummary(t *testing.T) {
	messages := golden.Open(t)
	t.Chdir(t.TempDir())
	for _, c := range []struct {
		row, rates, slo string
		result          project.SLOResult
		numbers         []string
	}{
		{"1.5,600", "{per_year: 4, repair: 5 min}", "99.95%", "met", []string{"99.95%", "4.4 h", " 6 s"}},
		{"1.5,600", "{per_year: 4, repair: 5 min}", "99.99999999", "missed", []string{"99.99999999%", "3.2 ms"}},
		{"21,20", "{per_year: 6, repair: 3m}", "0.99999", "inconclusive", []string{"2.1 to 18 min"}},
		{"1.5,600", "{per_year: 9000000, repair: 1d}", "99", "missed", []string{" 365 d"}},
	} {
		write(t, "o.csv", "class,outage_s,duration_s\n"+strings.Repeat("a,"+c.row+"\n", 20))
		write(t, "rates.yaml", "a: "+c.rates)
		args := []string{"project", "o.csv", "--rates", "rates.yaml", "--slo", c.slo, "--years", "100"}
		out, _ := exitsWith(t, exit.OK, args...)
		for _, want := range c.numbers {
			if !strings.Contains(oneLine(out), want) {
				t.Errorf("want %q in:\n%s", want, out)
			}
		}
		messages.Check(t, c.rates+" against "+c.slo, out)

		var got []struct {
			Result project.SLOResult `json:"slo_result"`
		}
		out, _ = exitsWith(t, exit.OK, append(args, "--json")...)
		if err := json.Unmarshal([]byte(out), &got); err != nil || len(got) != 1 || got[0].Result != c.result {
			t.Errorf("%s against %s: %v, want %s (error: %v)", c.rates, c.slo, got, c.result, err)
		}
	}
}

func TestProjectWithStatedQuorum(t *testing.T) {
	dir := t.TempDir()
	csv, rates := filepath.Join(dir, "db.csv"), filepath.Join(dir, "rates.yaml")
	write(t, csv, "class,outage_s,duration_s,nodes_down\nzone,8,8,2\n")
	write(t, rates, "zone: {per_year: 0.5, repair: 4h}\n")
	args := func(flags string) []string {
		return append([]string{"project", csv, "--rates", rates, "--years", "10", "--json"}, strings.Fields(flags)...)
	}
	for flags, want := range map[string]project.SLOResult{
		"--nodes 3 --quorum majority": project.SLOMissed,
		"--nodes 3 --quorum 1":        project.SLOInconclusive,
		"--nodes 2":                   project.SLOMissed,
	} {
		out, _ := exitsWith(t, exit.OK, args(flags)...)
		var got []struct {
			Result project.SLOResult `json:"slo_result"`
		}
		if err := json.Unmarshal([]byte(out), &got); err != nil || got[0].Result != want {
			t.Errorf("%s: got %v (%v), want %s", flags, got, err, want)
		}
	}
	for _, flags := range []string{"--quorum 1", "--nodes 3 --quorum most", "--nodes 3 --quorum 4"} {
		exitsWith(t, exit.Usage, args(flags)...)
	}
}
