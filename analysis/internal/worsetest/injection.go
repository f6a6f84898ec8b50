package worsetest

import (
	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/results"
)

// An Injection is a generated trial with one fault. Times are in seconds.
type Injection struct {
	Fault         string
	Length        float64
	Reads, Writes float64 // the outage of each kind of request
	Unobserved    float64

	Unfinished, Stuck, Invalid, Unready, Inconsistent bool
}

// Summary returns the parts of the trial's analysis that a projection reads.
func (j Injection) Summary() analysis.Summary {
	ms := func(s float64) analysis.MS { return analysis.MS(1000 * s) }
	kind := func(name string, outage float64, censored bool) downtime.EpKind {
		return downtime.EpKind{
			Kind: name, Inject: downtime.Window{SLO: analysis.Outage{Length: ms(outage)}},
			OutSLO: analysis.Stretches{Total: ms(outage), Censored: censored},
		}
	}
	all := kind("", min(j.Reads, j.Writes), false)
	s := analysis.Summary{
		Valid: !j.Invalid, Verdict: analysis.VerdictOK,
		Facts: results.Facts{Trial: "trial", System: "raft", Adapter: "raft", Nodes: []string{"n1", "n2", "n3"}, Guarantees: results.Guarantees{Replicated: true}},
		Episodes: []analysis.Episode{{
			Fault: j.Fault, HealFrom: ms(j.Length), Evidence: "n1 was down", Inject: all.Inject, OutSLO: all.OutSLO,
			ByKind:     []downtime.EpKind{kind("read", j.Reads, false), kind("write", j.Writes, j.Unfinished)},
			Unobserved: ms(j.Unobserved), Unready: j.Unready,
		}},
	}
	if j.Stuck {
		s.Verdict = analysis.VerdictUnknown
		s.Checks = []analysis.Check{{Verdict: analysis.VerdictUnknown, Anomaly: analysis.AnomalyNeverCameBack}}
	}
	if j.Inconsistent {
		s.Verdict = analysis.VerdictIllegal
	}
	return s
}
