package claims

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"nines/analysis"
	"nines/results"
)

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
