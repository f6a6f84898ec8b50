package compare

import "nines/analysis/threshold"

// Adopt makes the rows say what a comparison with the baseline proves about their metric. A threshold tests one metric
// that was named in advance, and pairs trials by seed, so it can prove a change that the adjusted test of all metrics
// misses.
func (c *Comparison) Adopt(gate threshold.Threshold) {
	for i := range c.Pairs {
		p := &c.Pairs[i]
		for _, result := range gate.Compare(p.Name, p.B.all, p.A.all) {
			for j := range p.Rows {
				// The result may concern one fault, and the whole trial may have changed the other way.
				if r := &p.Rows[j]; r.Metric == string(gate.Left.Metric.ID) && result.Proved*float64(r.Change.Value) > 0 {
					r.adopt(gate.String() + " for " + result.Subject + ": " + result.Detail)
				}
			}
		}
	}
}

// adopt makes the row say the direction of its change, and keeps the evidence unless its own test says the same.
func (r *Row) adopt(evidence string) {
	r.Chosen = true
	r.Supplementary = false
	if says := r.metric.direction(Change{Value: r.Change.Value}, false); says != r.Says {
		r.Says = says
		r.ProvedBy = evidence
	}
}
