package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"sync"
	"time"

	"nines/internal/testenv"
)

// notRunFile lists the tests that the last run skipped. The Makefile builds this binary in the same directory.
const notRunFile = ".test/not-run.txt"

// A runner runs the steps of a suite.
type runner struct {
	suite
	goCommand goCommand
	run       *Run
	files     []testFile
	testFlags []string // for every go test
	env       []string // for every step

	out    io.Writer
	prefix []string // of every command line
}

func runSuite(ctx context.Context, g goCommand, s suite, testFlags []string) error {
	files, err := readTestFiles(os.DirFS("."))
	if err != nil {
		return err
	}
	r := &runner{suite: s, goCommand: g, run: new(Run), files: files, testFlags: testFlags, out: os.Stdout}
	r.env = []string{"GORACE=atexit_sleep_ms=0"} // the race detector would sleep for a second at each exit
	if s.slow {
		r.env = append(r.env, testenv.SlowVariable+"=on")
	}
	if err := downloadModules(ctx, g); err != nil {
		return err
	}
	var seedNote string
	if s.manySeeds {
		seed := testenv.FirstSeedVariable + "=" + cmp.Or(os.Getenv(testenv.FirstSeedVariable), randomSeed())
		r.env = append(r.env, testenv.SeedsVariable+"=many", seed)
		seedNote = fmt.Sprintf("\nTo repeat the seeds of this run, set %s=many %s.\n", testenv.SeedsVariable, seed)
	}
	fmt.Print(seedNote) // also at the start, for a run that never ends
	r.runSteps(ctx)
	fmt.Print(seedNote)
	passed, err := r.run.Summarize(os.Stdout, s.leftOut(), notRunFile)
	if err == nil && !passed {
		return errFailed
	}
	return cmp.Or(err, ctx.Err())
}

func randomSeed() string { return strconv.Itoa(1 + rand.IntN(1_000_000_000)) }

// downloadModules fetches the libraries that the tests lack. Go downloads only GOMAXPROCS modules at a time.
func downloadModules(ctx context.Context, g goCommand) error {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	cmd := command(ctx, g.args("list", "-e", "-deps", "-test", "./...")...)
	cmd.Env = append(cmd.Environ(), "GOMAXPROCS=16")
	cmd.Stdout = nil
	return execute(cmd)
}

// runSteps runs the quick checks first, and then the tests that need only Go. The tests of servers mostly wait,
// so the steps that do not depend on timing run beside them.
func (r *runner) runSteps(ctx context.Context) {
	if r.lint {
		r.checkFormat(ctx)
	}
	if r.unit {
		r.unitTests(ctx)
	}
	integration := groupIntegrationTests(r.run.IntegrationTests())
	if r.raceEngine || r.raceAll {
		r.raceTests(ctx)
	}
	if r.accuracy {
		r.accuracyTests(ctx)
	}
	if !r.integration {
		r.untimedSteps(ctx)
		return
	}
	if r.raceAll { // the race detector and the background steps together leave the servers too little CPU time
		r.adapterTests(ctx, integration)
	}
	wait := r.inBackground(func(background *runner) {
		background.toolTests(ctx, integration)
	})
	if !r.raceAll {
		r.adapterTests(ctx, integration)
	}
	r.commandTests(ctx, integration)
	r.untimedSteps(ctx)
	wait()
	r.largeClusterTests(ctx, integration)
}

func (r *runner) untimedSteps(ctx context.Context) {
	if r.lint {
		r.runLinters(ctx, ".")
	}
	if r.benchmarks {
		r.benchmarksOnce(ctx)
	}
	for _, dir := range nestedModules() {
		if r.lintModules {
			r.runLinters(ctx, dir)
		}
		switch {
		case r.testModules:
			r.moduleTests(ctx, dir)
		case r.testContrib && dir == dragonboatModule:
			r.moduleTests(ctx, dir, "-short")
		}
		if r.raceAll && dir == dragonboatModule {
			r.moduleRaceTests(ctx, dir)
		}
	}
}

// inBackground starts steps below the CPU priority of the servers, which parallel builds would otherwise starve. The
// function that it returns waits for them, and then prints their output.
func (r *runner) inBackground(steps func(*runner)) (wait func()) {
	var held bytes.Buffer
	background := *r
	background.out = &held
	if nice, err := exec.LookPath("nice"); err == nil {
		background.prefix = []string{nice, "-n", "19"}
	}
	var running sync.WaitGroup
	running.Go(func() { steps(&background) })
	return func() {
		running.Wait()
		fmt.Fprint(r.out, &held)
	}
}

// step runs one command, unless the run has been interrupted.
func (r *runner) step(ctx context.Context, c Command) {
	if ctx.Err() != nil {
		return
	}
	c.Args = slices.Concat(r.prefix, c.Args)
	c.Env = slices.Concat(r.env, c.Env)
	r.run.Step(ctx, r.out, c)
}

// commandTimeout limits the commands that have no timeout of their own.
const commandTimeout = 30 * time.Minute

func (r *runner) limitedStep(ctx context.Context, c Command) {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	r.step(ctx, c)
}
