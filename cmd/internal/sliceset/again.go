package sliceset

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"

	"nines/cmd/internal/console"
	"nines/cmd/internal/runner"
	"nines/cmd/internal/trialproc"
	"nines/internal/base/shellword"
	"nines/internal/measurement/slicerecord"
)

// LockAgain locks the directory of a slice in order to continue it. The earlier attempt may still be ending, as when
// its pod has been replaced.
func LockAgain(ctx context.Context, dir string, show *console.Display) (*os.File, error) {
	return runner.LockDir(ctx, dir, 3*trialproc.GracePeriod, func() { show.Line("waiting for the other nines process in %s to end", dir) })
}

// Advise prints the commands that complete the first few slices that are missing or did not finish.
func (s *Set) Advise(w io.Writer, all []slicerecord.Record) {
	const most = 8
	lacking := slices.DeleteFunc(slices.Clone(all), func(r slicerecord.Record) bool { return r.Complete })
	for _, r := range lacking[:min(most, len(lacking))] {
		command := s.Command(r.Slice)
		state := "is missing"
		if at := slices.IndexFunc(s.Inputs, func(in Input) bool { return in.Slice == r.Slice }); at >= 0 {
			command = append(command, "--out", s.Inputs[at].Dir)
			state = "did not finish"
		}
		fmt.Fprintf(w, "warning: slice %s %s; to complete it, run: %s\n", r.Slice, state, shellword.Join(command...))
	}
	if more := len(lacking) - most; more > 0 {
		fmt.Fprintf(w, "warning: %d of the later slices must be completed in the same way\n", more)
	}
}
