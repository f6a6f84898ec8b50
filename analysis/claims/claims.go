// Package claims tests statements such as "our failover takes under 5 s" against measurements. Each part
// of a [Claim] is a set of thresholds on the metrics of a run, which that run can
// refute.
//
// [Report.Judge] assigns the verdicts.
//
// This package is an implementation detail of nines.
package claims

import (
	"slices"

	"nines/analysis"
	"nines/analysis/compare"
	"nines/analysis/stored"
	"nines/analysis/threshold"
	"nines/results"
)

// A Claim is an assertion about a system, split into testable parts.
type Claim struct {
	Claim   string  `json:"claim"` // in the source's words
	Source  string  `json:"source,omitempty"`
	Parts   []Part  `json:"parts"`
	Verdict Verdict `json:"verdict,omitempty"` // over all parts; empty until Judge is called
}

// A Part of a claim is a statement that can be refuted.
type Part struct {
	Statement string   `json:"statement"`
	Run       string   `json:"run"`   // directory of the run that tests it
	Holds     []string `json:"holds"` // thresholds

	Verdict Verdict             `json:"verdict,omitempty"`
	Found   []compare.Judgement `json:"found,omitempty"`
}

// A Report is the content of claims.json: the claims with their verdicts.
type Report struct {
	Schema     int     `json:"schema"`
	Incomplete string  `json:"incomplete,omitempty"` // what the runs lack
	File       string  `json:"file,omitempty"`       // the claims file; empty for the built-in claims
	Claims     []Claim `json:"claims"`
	// AcceptPartialView means that claims on downtime are judged by the shards that were probed.
	AcceptPartialView bool `json:"accept_partial_view,omitempty"`
	// Thresholds is false in older files, whose conditions [stored.AsThresholds] migrates.
	Thresholds bool `json:"thresholds,omitempty"`
}

// NewReport returns the claims of a file, without verdicts.
func NewReport(file string, all []Claim, acceptPartialView bool) *Report {
	return &Report{Schema: results.Schema, File: file, Claims: all, AcceptPartialView: acceptPartialView, Thresholds: true}
}

// A Verdict is the outcome of testing a statement.
type Verdict string

// The verdicts. A statement is inconclusive if a confidence interval contains its threshold, or if its
// trials cannot be used as evidence.
const (
	Supported    Verdict = "supported"
	Refuted      Verdict = "refuted"
	Inconclusive Verdict = "inconclusive"
	Partly       Verdict = "partly true" // for a claim: some parts are supported and some refuted
)

// worst returns the verdict of a conjunction of statements.
func worst(all []Verdict) Verdict {
	for _, v := range []Verdict{Refuted, Inconclusive} {
		if slices.Contains(all, v) {
			return v
		}
	}
	return Supported
}

// Judge fills in the verdicts. runs maps each run's directory to its trials.
func (r *Report) Judge(runs map[string][]analysis.Summary) {
	all := r.Claims
	for i := range all {
		var parts []Verdict
		for j := range all[i].Parts {
			p := &all[i].Parts[j]
			if !r.Thresholds {
				p.Holds = stored.AsThresholds(p.Holds, runs[p.Run])
			}
			p.judge(runs[p.Run])
			parts = append(parts, p.Verdict)
		}
		if all[i].Verdict = worst(parts); all[i].Verdict == Refuted && slices.Contains(parts, Supported) {
			all[i].Verdict = Partly
		}
	}
	r.Thresholds = true
}

// judge checks the trials against each threshold, which must hold for every system that it applies to.
func (p *Part) judge(trials []analysis.Summary) {
	p.Found = nil
	var verdicts []Verdict
	for _, text := range p.Holds {
		for _, j := range evaluate(text, trials) {
			p.Found = append(p.Found, j)
			switch {
			case !j.Sure:
				verdicts = append(verdicts, Inconclusive)
			case j.Outcome == compare.Broken:
				verdicts = append(verdicts, Refuted)
			}
		}
	}
	p.Verdict = worst(verdicts)
}

// evaluate returns the results of one threshold.
func evaluate(text string, trials []analysis.Summary) (all []compare.Judgement) {
	t, err := threshold.ParseRecorded(text)
	if err != nil {
		return []compare.Judgement{{Condition: text, Outcome: compare.Unjudged, Why: err.Error()}}
	}
	for _, r := range t.Evaluate(trials, nil) {
		j := compare.JudgementOf(r)
		if t.Left.Numeric() {
			j.Figure = string(t.Left.Metric.ID)
		}
		all = append(all, j)
	}
	return all
}
