package watch

import (
	"cmp"
	"io"
	"slices"
	"strconv"
	"time"

	"nines/analysis"
	"nines/cmd/internal/prober"
	"nines/internal/table"
	"nines/results"
)

// OutagesFile lists the outages of a watch in the format that nines project reads.
const OutagesFile = "outages.csv"

// OutageColumns returns the header of [OutagesFile].
func OutageColumns() []string {
	return []string{"class", "outage_s", "censored", "within_s", "at", "what", "leader", "shard"}
}

// Unmarked is the class of the outages before the first mark.
const Unmarked = "outage"

// finalOutages returns the outages of the analysed trial, with the leaders that were seen live.
// It prints those that differ from the live lines, which happens only if writes were lost.
func (v *session) finalOutages(s *analysis.Summary, live []prober.Outage) []prober.Outage {
	all := prober.Outages(s)
	for i := range all {
		o, printed := &all[i], false
		for j := range live {
			if l := &live[j]; l.Shard == o.Shard && l.From < o.To && o.From < l.To {
				o.Leader, o.LeaderAfter = l.Leader, l.From+l.LeaderAfter-o.From
				o.LeaderLate = l.LeaderLate
				printed = printed || l.What == o.What && l.Outage == o.Outage
			}
		}
		if !printed && s.Writes != nil && s.Writes.Lost > 0 {
			v.printAt(o.From, "counting lost writes as failed, "+o.String())
		}
	}
	return all
}

// markDelay is how late a mark may be read when a script writes it and injects a fault at once.
const markDelay = 250 * time.Millisecond

// writeOutages writes one row for each mark, with the downtime until the next mark, and one row
// for each outage before the first mark.
func (v *session) writeOutages(all []prober.Outage) error {
	return results.WriteFile(v.run.Path(OutagesFile), func(w io.Writer) error { return table.Write(w, v.outageRows(all)) })
}

// outageRows returns the rows of [OutagesFile], including the header. The outages of each shard must be sorted by
// end time.
func (v *session) outageRows(all []prober.Outage) [][]string {
	rows := [][]string{OutageColumns()}
	byMark := make([][]prober.Outage, len(v.journal.markTexts))
	var unmarked []prober.Outage
	for _, ofShard := range prober.ByShard(all) {
		for _, o := range ofShard {
			if m := v.markOf(o, ofShard); m >= 0 {
				byMark[m] = append(byMark[m], o)
			} else {
				unmarked = append(unmarked, o)
			}
		}
	}
	for _, together := range overlapping(unmarked) {
		rows = append(rows, v.outageRow(Unmarked, v.base, together...))
	}
	for m, text := range v.journal.markTexts {
		rows = append(rows, v.outageRow(text, v.journal.markTimes[m], byMark[m]...))
	}
	return rows
}

// markOf returns the index of the mark that an outage belongs to, or -1. all are the outages of its shard.
func (v *session) markOf(o prober.Outage, all []prober.Outage) int {
	var previousEnd time.Duration
	if n, _ := slices.BinarySearchFunc(all, o.From, func(p prober.Outage, t time.Duration) int { return cmp.Compare(p.To, t) }); n > 0 {
		previousEnd = all[n-1].To
	}
	return v.journal.markOf(v.base.Add(previousEnd), v.base.Add(o.From+o.Resolution+markDelay), v.base.Add(o.To))
}

// overlapping sorts outages, and groups those of different shards that are one incident.
func overlapping(all []prober.Outage) (groups [][]prober.Outage) {
	slices.SortStableFunc(all, func(a, b prober.Outage) int { return cmp.Compare(a.From, b.From) })
	var end time.Duration
	for i, o := range all {
		if i == 0 || o.From >= end {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], o)
		end = max(end, o.To)
	}
	return groups
}

// outageRow returns one CSV row with the total of the worst shard's outages. The row's time is the start of its first
// outage, or the given time if there are none.
func (v *session) outageRow(class string, at time.Time, outages ...prober.Outage) []string {
	seconds := func(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'f', 3, 64) }
	var within time.Duration
	var censored bool
	var what, leader, shard string
	outages = prober.OfWorstShard(outages)
	for i, o := range outages {
		if i == 0 {
			at, what = v.base.Add(o.From), o.What
			shard = o.Shard
		} else if o.What != what {
			what = prober.ReadsAndWrites
		}
		within, censored, leader = within+o.ErrorBound(), censored || o.Censored, cmp.Or(o.Leader, leader)
	}
	return []string{class, seconds(prober.Total(outages)), strconv.FormatBool(censored), seconds(within), at.Format(time.RFC3339Nano), what, leader, shard}
}
