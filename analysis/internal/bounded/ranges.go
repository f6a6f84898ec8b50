package bounded

// StepDown protects the comparisons among n systems, which are sorted by their estimates, as the procedure of Newman
// and Keuls does. The function that it returns reports whether two of them may be told apart: every range of three or
// more systems that includes both must be unequal. A set of equal systems is then split no more often than the test of
// its range errs, however many pairs it has.
//
// unequal tests the systems from first to last, both included. It is called at most once for each range.
func StepDown(n int, unequal func(first, last int) bool) (separable func(a, b int) bool) {
	known := map[[2]int]bool{}
	return func(a, b int) bool {
		for first := range min(a, b) + 1 {
			for last := n - 1; last >= max(a, b, first+2); last-- {
				span := [2]int{first, last}
				if _, ok := known[span]; !ok {
					known[span] = unequal(first, last)
				}
				if !known[span] {
					return false
				}
			}
		}
		return true
	}
}
