// Package released compares the verdicts of the current code with those of the last release, on generated scenarios with
// thresholds on every metric. make test-all runs it. To compare any two commits:
//
//	NINES_INTEGRATION=on NINES_SEEDS=many go test ./testbed/released -run SameVerdicts -from COMMIT -to COMMIT
//
// For a new release, set lastRelease to its commit, empty the list in corrections_test.go, and add an archive of its
// results to analysis/report/testdata/releases. Never regenerate those archives: they prove that old results still open.
package released
