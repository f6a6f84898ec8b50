package claims

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/internal/run/assembly"
	"nines/internal/test/golden"
	"nines/internal/test/messagetest"
	"nines/results"
)

// The built-in claims are complete.
func TestBuiltin(t *testing.T) {
	f, err := Parse(BuiltinName, BuiltinText(), assembly.Catalog())
	if err != nil {
		t.Fatal(err)
	}
	if len(f.Claims) != 7 {
		t.Errorf("%d claims", len(f.Claims))
	}
	for _, c := range f.Claims {
		for _, p := range c.Parts {
			if !slices.ContainsFunc(f.Experiments, func(e Experiment) bool { return e.Run == p.Run }) {
				t.Errorf("%s: there is no run %q", p.Statement, p.Run)
			}
		}
	}
}

func TestParse(t *testing.T) {
	const text = `claims:
  - claim: our failover takes under 5 s
    source: our runbook
    scenario: &cluster {name: mine, systems: [etcdraft], time: virtual, faults: [{at: 5s, for: 2s, fault: kill(leader)}]}
    holds: gap_max < 5s
  - claim: a and b
    parts:
      - {statement: a, scenario: *cluster, holds: [full_downtime < 5s, verdict = ok]}
      - {statement: b, scenario: perseus-2018, holds: outcome(paxos) = recovered}
      - {statement: c, scenario: {name: mine, systems: [paxos], repeat: 9}, holds: gap_max < 1s}
`
	f, err := Parse("my.yaml", []byte(text), assembly.Catalog())
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, c := range f.Claims {
		for _, p := range c.Parts {
			got = append(got, fmt.Sprintf("%s: %s in %s", p.Statement, p.Holds, p.Run))
		}
	}
	for _, e := range f.Experiments { // enough repeats for a confidence interval
		got = append(got, fmt.Sprintf("%s %d times", e.Run, e.Scenario.Repeat))
	}
	want := []string{
		"our failover takes under 5 s: [gap_max < 5s] in mine",
		"a: [full_downtime < 5s verdict = ok] in mine", "b: [outcome(paxos) = recovered] in perseus-2018", "c: [gap_max < 1s] in mine-2",
		"mine 6 times", "perseus-2018 1 times", "mine-2 9 times",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

func TestParseErrors(t *testing.T) {
	messages := golden.Open(t)
	for text, position := range map[string]string{
		"":                    "",
		"claim: x":            "my.yaml:1:1",
		"claims: x":           "my.yaml:1:9",
		"claims: [x]":         "my.yaml:1:10",
		"claims: [{hold: x}]": "my.yaml:1:11",
		"claims: [{scenario: steady, holds: gaps < 1}]":                                 "my.yaml:1:10",
		"claims: [{claim: x, holds: gaps < 1}]":                                         "my.yaml:1:10",
		"claims: [{claim: x, scenario: steady}]":                                        "my.yaml:1:10",
		"claims: [{claim: x, scenario: steady, holds: gap < 1}]":                        "my.yaml:1:46",
		"claims: [{claim: x, scenario: steady, holds: gaps <= baseline}]":               "my.yaml:1:46",
		"claims: [{claim: x, scenario: stedy, holds: gaps < 1}]":                        "my.yaml:1:31",
		"claims: [{claim: x, scenario: none.yaml, holds: gaps < 1}]":                    "my.yaml:1:31",
		"claims: [{claim: x, scenario: {systems: [paxo]}, holds: gaps < 1}]":            "my.yaml:1:42",
		"claims: [{claim: x, holds: gaps < 1, parts: [{statement: y, holds: gaps<1}]}]": "",
		"claims: [{claim: x, parts: [{scenario: steady, holds: gaps<1}]}]":              "",
	} {
		_, err := Parse("my.yaml", []byte(text), assembly.Catalog())
		messagetest.Error(t, messages, text, err, position)
	}
}

// trials returns one trial of a system for each given longest gap.
func trials(system string, gaps ...float64) (all []analysis.Summary) {
	for i, gap := range gaps {
		s := analysis.Summary{Valid: true, Verdict: analysis.VerdictOK, Facts: results.Facts{Trial: fmt.Sprintf("%s-%d", system, i+1), System: system}}
		s.Gaps = analysis.Outages{Measured: true, Max: analysis.MS(gap), List: []analysis.Outage{{Length: analysis.MS(gap)}}}
		all = append(all, s)
	}
	return all
}

// A part is refuted if any system clearly refutes it, and so is its claim unless another part is
// supported.
func TestJudge(t *testing.T) {
	short, long := []float64{1, 2, 3, 4, 5, 6}, []float64{11, 12, 13, 14, 15, 16}
	runs := map[string][]analysis.Summary{
		"short": trials("a", short...), "long": trials("a", long...), "both": append(trials("a", short...), trials("b", long...)...),
		"few": trials("a", 1), "wide": trials("a", 1, 2, 3, 14, 15, 16), "mixed": append(trials("a", long...), trials("b", 1)...),
	}
	for _, c := range []struct {
		parts []string // each part's run
		want  Verdict
	}{
		{[]string{"short"}, Supported}, {[]string{"long"}, Refuted}, {[]string{"both"}, Refuted}, {[]string{"few"}, Inconclusive}, {[]string{"wide"}, Inconclusive},
		{[]string{"mixed"}, Refuted}, {[]string{"none"}, Inconclusive},
		{[]string{"short", "few"}, Inconclusive}, {[]string{"few", "long", "short"}, Partly}, {[]string{"few", "long"}, Refuted}, {[]string{"short", "short"}, Supported},
	} {
		var text strings.Builder
		for _, run := range c.parts {
			fmt.Fprintf(&text, `,{"statement": "x", "run": %q, "holds": ["median(gap_max) < 10ms"]}`, run)
		}
		var all []Claim
		if err := json.Unmarshal([]byte(`[{"claim": "x", "parts": [`+text.String()[1:]+`]}]`), &all); err != nil {
			t.Fatal(err)
		}
		NewReport("", all, false).Judge(runs)
		if all[0].Verdict != c.want || len(all[0].Parts[0].Found) == 0 {
			t.Errorf("%v: %+v, want %s", c.parts, all[0], c.want)
		}
	}
}

// A bound applies to every sample, except in the files of earlier releases.
func TestStoredClaimsKeepTheirVerdicts(t *testing.T) {
	runs := map[string][]analysis.Summary{"r": trials("a", 1, 2, 3, 4, 5, 6, 7, 8, 20)}
	for head, want := range map[string]Verdict{`"schema": 1`: Supported, `"schema": 1, "thresholds": true`: Refuted} {
		data := []byte(`{` + head + `, "claims": [{"claim": "x", "parts": [{"run": "r", "holds": ["gap_max_ms < 10ms"]}]}]}`)
		for range 2 { // each report writes the file again
			var r Report
			if err := json.Unmarshal(data, &r); err != nil {
				t.Fatal(err)
			}
			if r.Judge(runs); r.Claims[0].Verdict != want {
				t.Errorf("%s: got %+v, want %s", data, r.Claims[0], want)
			}
			data, _ = json.Marshal(r)
		}
	}
}
