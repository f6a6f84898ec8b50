// Task carries out the targets of the Makefile that need more than one command.
//
//	task [FLAGS] TARGET [ARGUMENTS]
//
// It runs in the root of the repository, with the environment that the Makefile sets. The targets that lint or
// test are declared in suites.go. Their arguments are flags for go test. It has its own reporter, because gotestsum
// summarizes only one command, and the go command reports no CPU times.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

// errFailed means that the reason is already on the screen.
var errFailed = errors.New("failed")

// options are the flags of this command.
type options struct {
	goBinary string
	out      string
	fuzzTime string
}

func main() {
	var o options
	flag.StringVar(&o.goBinary, "go", "go", "the go command")
	flag.StringVar(&o.out, "out", "", "for kubernetes: the directory of the reports")
	flag.StringVar(&o.fuzzTime, "fuzztime", "", "for fuzz: the time for each fuzz target")
	flag.Parse()
	if flag.NArg() == 0 {
		fmt.Fprintln(os.Stderr, "usage: task [FLAGS] TARGET [ARGUMENTS]; make help lists the targets")
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, o, flag.Arg(0), flag.Args()[1:])
	stop()
	if err != nil && !errors.Is(err, errFailed) {
		fmt.Fprintf(os.Stderr, "make %s: %v\n", flag.Arg(0), err)
	}
	if err != nil {
		os.Exit(1)
	}
}

func run(ctx context.Context, o options, target string, args []string) error {
	g := goCommand(o.goBinary)
	if s, ok := suites()[target]; ok {
		return runSuite(ctx, g, s, args)
	}
	switch target {
	case "golden":
		return rewriteGoldenFiles(ctx, g, args)
	case "fuzz":
		return fuzz(ctx, g, o.fuzzTime)
	case "kubernetes":
		return testOnKubernetes(ctx, g, o.out, args)
	case "release":
		return release(ctx, g, args)
	case "module":
		return renameModule(ctx, g, args)
	}
	return errors.New("there is no such target; make help lists the targets")
}
