package main

import (
	"context"
	"path/filepath"
	"slices"

	"nines/internal/testenv"
)

const integrationOff = testenv.Variable + "=off"

// goTest returns a step that runs go test. The user's flags follow the step's own, so that they prevail.
func (r *runner) goTest(name string, flags, packages []string) Command {
	// Many tests wait in real time, so more packages and tests than CPUs run at once.
	common := r.goCommand.args("test", "-json", "-fullpath", "-vet=off", "-timeout=50m", "-p=4", "-parallel=8")
	return Command{Name: name, Args: slices.Concat(common, flags, r.testFlags, packages)}
}

// raceTest is [runner.goTest] with the race detector, which needs cgo.
func (r *runner) raceTest(name string, flags, packages []string) Command {
	c := r.goTest(name, append([]string{"-race"}, flags...), packages)
	c.Env = []string{"CGO_ENABLED=1"}
	return c
}

// checkFormat runs the linters that compile nothing. gofmt covers the nested modules too.
func (r *runner) checkFormat(ctx context.Context) {
	gofmt := "gofmt"
	if root, err := output(command(ctx, r.goCommand.args("env", "GOROOT")...)); err == nil {
		gofmt = filepath.Join(root, "bin", "gofmt") // the version of the toolchain
	}
	r.limitedStep(ctx, Command{Name: "gofmt", Args: []string{gofmt, "-d", "."}})
	r.limitedStep(ctx, Command{Name: "go mod tidy", Args: r.goCommand.args("mod", "tidy", "-diff")})
}

// runLinters runs go vet and staticcheck on the module in dir.
func (r *runner) runLinters(ctx context.Context, dir string) {
	where := ""
	if dir != "." {
		where = " on " + dir
	}
	r.limitedStep(ctx, Command{Name: "go vet" + where, Dir: dir, Args: r.goCommand.args("vet", "./...")})

	// Only the main module has staticcheck among its tools. If it cannot be built, the step shows why.
	staticcheck := r.goCommand.args("tool", "staticcheck")
	if dir != "." {
		if path, err := output(command(ctx, r.goCommand.args("tool", "-n", "staticcheck")...)); err == nil {
			staticcheck = []string{path}
		}
	}
	r.limitedStep(ctx, Command{Name: "staticcheck" + where, Dir: dir, Args: append(staticcheck, "./...")})
}

func (r *runner) unitTests(ctx context.Context) {
	c := r.goTest("unit tests", nil, slowestFirst([]string{"./..."}))
	c.Env = []string{integrationOff}
	r.step(ctx, c)
}

func (r *runner) raceTests(ctx context.Context) {
	race := func(name string, flags, packages []string) {
		c := r.raceTest(name, flags, packages)
		c.Env = append(c.Env, integrationOff)
		r.step(ctx, c)
	}
	short := []string{"-short"} // omits what the race detector would make too slow
	if !r.raceAll {
		race("race detector on the engine", short, enginePackages())
		return
	}
	race("race detector", short, slowestFirst(concurrentPackages(r.files)))
	race("race detector on the analysis", []string{"-run=^TestParts"}, []string{"./analysis/internal/verdict"})
}

// accuracyTests runs one test at a time, and nothing beside it, not even the compiler.
func (r *runner) accuracyTests(ctx context.Context) {
	flags := []string{"-count=1", "-p=1", "-parallel=1", "-run=^TestAccuracy"}
	c := r.goTest("accuracy", flags, packagesDeclaring(r.files, "TestAccuracy"))
	c.Env = []string{testenv.AccuracyVariable + "=1"}
	r.step(ctx, c)
}

// benchmarksOnce checks that the benchmarks work. With -short, the large ones shrink their input.
func (r *runner) benchmarksOnce(ctx context.Context) {
	flags := []string{"-short", "-run=^$", "-bench=.", "-benchtime=1x"}
	c := r.goTest("every benchmark once", flags, packagesDeclaring(r.files, "Benchmark"))
	c.Env = r.integrationEnv()
	r.step(ctx, c)
}

func (r *runner) moduleTests(ctx context.Context, dir string, flags ...string) {
	c := r.goTest("tests of "+dir, flags, []string{"./..."})
	c.Dir = dir
	c.Env = r.integrationEnv()
	r.step(ctx, c)
}

func (r *runner) moduleRaceTests(ctx context.Context, dir string) {
	c := r.raceTest("race detector on "+dir, []string{"-short"}, []string{"./..."})
	c.Dir = dir
	c.Env = append(c.Env, integrationOff)
	r.step(ctx, c)
}
