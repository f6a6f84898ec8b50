// Command publish implements make reference. It measures the runs of results/reference again, and generates
// the tables in the docs from them. It runs in the root of the repository, and results/reference/README.md
// describes its use.
//
// A table in the docs is a selection of cells from a published report. It is not computed again from
// summary.csv, so that it has the same values, bounds and marks as the report and its charts.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
)

const (
	publishedDir = "results/reference"
	workDir      = "results/reference-work" // ignored by git
)

type options struct {
	revision   string
	flags      string
	accept     int
	onlyTables bool
	chartsFrom string
}

func main() {
	var o options
	flag.StringVar(&o.revision, "revision", "HEAD", "the commit to measure")
	flag.StringVar(&o.flags, "flags", "", "further flags for each part's command, separated by spaces")
	flag.IntVar(&o.accept, "accept", 0, "also publish a complete run that has this exit code")
	flag.BoolVar(&o.onlyTables, "tables", false, "only generate the tables from what is published")
	flag.StringVar(&o.chartsFrom, "charts", "", "only draw the published charts again, from this results directory")
	flag.Parse()
	// Ctrl-C reaches the running command too. Wait for it, because it has servers to remove.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := o.run(ctx, flag.Args())
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// run publishes the named parts. A part that fails does not stop the others.
func (o options) run(ctx context.Context, names []string) error {
	if o.onlyTables {
		return writePages(".")
	}
	if o.chartsFrom != "" {
		return redraw(o.chartsFrom, ".")
	}
	selected, err := selectParts(names)
	if err != nil {
		return err
	}
	b, err := buildRevision(o.revision)
	if err != nil {
		return err
	}
	var failures []error
	var published []string
	for _, p := range selected {
		if ctx.Err() != nil {
			failures = append(failures, fmt.Errorf("%s: not started because of the interruption", p.name))
			continue
		}
		p.args = append(p.args, strings.Fields(o.flags)...)
		if err := o.runPart(ctx, b, p); err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", p.name, err))
			continue
		}
		published = append(published, p.name)
	}
	return errors.Join(append(failures, drawHeatMap(".", published...))...)
}

func (o options) runPart(ctx context.Context, b build, p part) error {
	dir, err := b.measure(ctx, p, o.accept)
	if err != nil {
		return fmt.Errorf("not published: %w", err)
	}
	if slices.Contains(p.files, injectionsFile) {
		if err := writeInjections(dir); err != nil {
			return err
		}
	}
	if err := p.publish(dir, "."); err != nil {
		return err
	}
	fmt.Printf("== %s: published from %s\n", p.name, dir)
	return writePages(".")
}
