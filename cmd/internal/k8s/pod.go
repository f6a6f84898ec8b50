package k8s

import (
	"context"
	"fmt"
	"os"

	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
)

// startCmd is the main container of a Job.
type startCmd struct {
	Command []string `arg:"" help:"The command to execute."`
	Claim   string   `placeholder:"JOB" help:"Execute the command only if no pod of this Job has done so."`
	Slices  int      `placeholder:"N" help:"Do the slice that the pod's index selects."`
}

// An Executor runs a command line of nines, and returns its exit code.
type Executor func(ctx context.Context, args []string, t console.Terminal) int

func (c *startCmd) Run(ctx context.Context, t console.Terminal, execute Executor) error {
	if err := prepare(ctx, c.Claim); err != nil {
		return exit.BadInput(err)
	}
	t.Err = t.Out // a container's log keeps the order of lines only within one stream
	if c.Slices > 0 {
		return c.runSlice(ctx, t, execute)
	}
	return exit.Status(execute(ctx, c.Command, t))
}

func (c *startCmd) runSlice(ctx context.Context, t console.Terminal, execute Executor) error {
	slice, err := ownSlice(c.Slices)
	if err != nil {
		return exit.BadInput(err)
	}
	code := execute(ctx, sliceCommand(c.Command, slice), t)
	if ctx.Err() == nil {
		err = hold(ctx, t.Out, os.DirFS(resultsDir), maxArchiveSize, heldLink)
	}
	switch {
	case ctx.Err() != nil: // whatever the command found, its results disappear with the pod, so another pod must repeat it
		return exit.Status(exit.Interrupted)
	case err != nil:
		return fmt.Errorf("hand over the results: %w", err)
	}
	return exit.Status(code)
}

// archiveCmd is the sidecar of a Job.
type archiveCmd struct{}

func (*archiveCmd) Run(ctx context.Context, t console.Terminal) error {
	<-ctx.Done()
	return writeArchive(t.Out, os.DirFS(resultsDir), maxArchiveSize)
}

type sendCmd struct{}

func (*sendCmd) Run(t console.Terminal) error {
	return writeWhole(t.Out, os.DirFS(resultsDir))
}

type releaseCmd struct{}

func (*releaseCmd) Run() error { return release(heldLink) }
