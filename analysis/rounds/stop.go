package rounds

import "slices"

// Usual is the number of rounds on a quiet machine. Fewer could look precise by chance.
const Usual = 12

// Limits of the rounds.
const (
	mostRounds    = 100
	preciseMargin = 0.05
	usualShare    = 0.55 // they end within this part of the time limit, which leaves the rest for the knees
	tieShare      = 0.7  // the same, while a tie could hide a large difference
)

// NeedsRound reports whether another round should run. share is the part of the time limit that would be used after
// two more. The results matter only near that limit, because stopping at the first significant difference would
// find one between equal systems.
func (c *Comparison) NeedsRound(share float64) bool {
	balanced := c.Rounds%2 == 0 // see [Order]
	precise := c.Rounds >= Usual && c.Margin() <= preciseMargin
	switch {
	case c.Rounds < Fewest || !balanced:
		return true
	case c.Rounds >= mostRounds || precise:
		return false
	case c.hasWideTie():
		return share <= tieShare
	}
	return share <= usualShare
}

// hasWideTie reports whether two systems tie although their throughput may be more than 5% apart.
func (c *Comparison) hasWideTie() bool {
	ties := func(y System) bool { return len(y.TiesWith) > 0 }
	return c.Margin() > preciseMargin && slices.ContainsFunc(c.Systems, ties)
}
