package view

import (
	"cmp"
	"slices"
	"strings"

	"nines/analysis"
)

// accountsAxis is the name of the matrix axis that varies the number of bank accounts.
const accountsAxis = "accounts"

// A ContentionSweep has the matrix cells that differ only in their system and their number of accounts.
type ContentionSweep struct {
	Condition string    // the values of the other axes, such as ",links=lan"
	Cells     []*System // by ascending number of accounts
}

// Title appends the sweep's condition to a title.
func (c ContentionSweep) Title(title string) string {
	return title + strings.ReplaceAll(c.Condition, ",", ", ")
}

// ContentionSweeps returns nil unless a matrix varies the number of accounts.
func (r *Run) ContentionSweeps() (sweeps []ContentionSweep) {
	for _, s := range r.Systems {
		f := s.Facts()
		label := analysis.LabelWithout(f, accountsAxis)
		if f.Bank == nil || label == f.System {
			continue
		}
		condition := strings.TrimPrefix(label, BaseName(f))
		at := slices.IndexFunc(sweeps, func(c ContentionSweep) bool { return c.Condition == condition })
		if at < 0 {
			at = len(sweeps)
			sweeps = append(sweeps, ContentionSweep{Condition: condition})
		}
		sweeps[at].Cells = append(sweeps[at].Cells, s)
	}
	byAccounts := func(a, b *System) int { return cmp.Compare(a.Facts().Bank.Accounts, b.Facts().Bank.Accounts) }
	for _, c := range sweeps {
		slices.SortStableFunc(c.Cells, byAccounts)
	}
	return slices.DeleteFunc(sweeps, func(c ContentionSweep) bool { return byAccounts(c.Cells[0], c.Cells[len(c.Cells)-1]) == 0 })
}
