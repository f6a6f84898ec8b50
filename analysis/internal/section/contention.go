package section

import (
	"fmt"

	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

// contention shows commits and aborts by the number of accounts, if a matrix varies that.
func contention(r *Report) (all []Table) {
	metrics := []metric.Metric{metric.Commits.Metric(), metric.AbortRate.Metric()}
	for _, sweep := range r.Run.ContentionSweeps() {
		t := newTable("", 2, nameColumn("system"), nameColumn("accounts"))
		t.addColumns(EstimateOnly, metrics)
		for i, s := range sweep.Cells {
			t.addValues(s, metrics, text(view.BaseName(s.Facts())), text(fmt.Sprint(s.Facts().Bank.Accounts)))
			t.Rows[i][2].Value.Unit = metric.Plain // the title has the unit
		}
		all = append(all,
			t.pivot(sweep.Title("Commits per second by number of accounts"), 0, 2),
			t.pivot(sweep.Title("Aborts by number of accounts"), 0, 3))
	}
	return all
}
