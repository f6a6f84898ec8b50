package main

// A suite says which checks a target runs. All of them run even if one fails, and a summary follows.
type suite struct {
	lint        bool // gofmt, go mod tidy, go vet and staticcheck
	lintModules bool // go vet and staticcheck on the nested modules
	testContrib bool // the short tests of [dragonboatModule]
	testModules bool // the tests of all nested modules

	unit      bool // the tests that need only Go
	slow      bool // the unit tests include those that call testenv.Slow
	manySeeds bool // many seeds, from a random first seed, and the random searches for planted bugs

	raceEngine bool // the race detector on the packages that every trial runs on
	raceAll    bool // the race detector on all concurrent packages, and on the tests of servers

	integration bool // the integration tests, which the unit tests list
	benchmarks  bool // every benchmark once
	accuracy    bool // the timing checks that need an idle machine
}

// suites returns the suite of each target.
func suites() map[string]suite {
	ci := suite{lint: true, lintModules: true, testContrib: true, unit: true, slow: true, raceEngine: true, integration: true}
	all := ci
	all.testModules = true
	all.manySeeds = true
	all.raceAll = true
	all.benchmarks = true
	return map[string]suite{
		"test":        {unit: true},
		"check":       {lint: true, lintModules: true, testModules: true, unit: true, slow: true},
		"ci":          ci,
		"test-all":    all,
		"lint":        {lint: true},
		"race":        {raceAll: true},
		"integration": {unit: true, integration: true},
		"bench-once":  {benchmarks: true},
		"submodules":  {lintModules: true, testModules: true},
		"accuracy":    {accuracy: true},
	}
}

// leftOut describes what make test-all checks and this suite does not, except for the tests that say so themselves
// by being skipped. A target for a single kind of check needs no such list.
func (s suite) leftOut() (notes []string) {
	if !s.unit {
		return nil
	}
	for _, check := range []struct {
		isLeftOut bool
		note      string
	}{
		{!s.lint, "the linters, which make ci runs"},
		{!s.raceEngine, "the race detector on the engine, which make ci runs"},
		{!s.raceAll, "the race detector on the other packages, which make test-all runs"},
		{!s.manySeeds, "many and new seeds, which make test-all runs"},
		{!s.benchmarks, "every benchmark once, which make test-all runs"},
		{!s.testContrib && !s.testModules, "the short tests of " + dragonboatModule + ", which make ci runs"},
		{!s.testModules, "the other tests of the nested modules, which make test-all runs"},
	} {
		if check.isLeftOut {
			notes = append(notes, check.note)
		}
	}
	return notes
}
