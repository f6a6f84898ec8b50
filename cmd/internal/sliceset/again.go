package sliceset

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"

	"nines/cmd/internal/console"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/runner"
	"nines/cmd/internal/trialproc"
	"nines/internal/humanize"
	"nines/results"
)

// LockAgain locks the directory of a slice in order to continue it. The earlier attempt may still be ending, as when
// its pod has been replaced.
func LockAgain(ctx context.Context, dir string, show *console.Display) (*os.File, error) {
	return runner.LockDir(ctx, dir, 3*trialproc.GracePeriod, func() { show.Line("waiting for the other nines process in %s to end", dir) })
}

// ToComplete returns the command that runs a missing slice, or continues one that is among the inputs. A slice in an
// archive gets another attempt.
func (s *Set) ToComplete(slice results.Slice) []string {
	in, chosen := s.unfinished[slice]
	if all := s.Attempts(slice); !chosen && len(all) > 0 {
		in = all[len(all)-1]
	}
	switch {
	case in.name == "" || in.archive != "":
		return s.Command(slice)
	case s.Kind == Run || s.Kind == Series: // this form does not need the scenario's file
		return resultdir.ResumeWords(in.Command, in.name)
	default:
		return append(s.Command(slice), "--out", in.name)
	}
}

// Advise prints which attempts were used, and the commands that complete the first few slices that are missing or did
// not finish.
func (s *Set) Advise(w io.Writer, all []results.SliceRecord) {
	s.describeAttempts(w)
	const most = 8
	lacking := slices.DeleteFunc(slices.Clone(all), func(r results.SliceRecord) bool { return r.Complete })
	for _, r := range lacking[:min(most, len(lacking))] {
		state := "did not finish"
		if len(s.Attempts(r.Slice)) == 0 {
			state = "is missing"
		}
		fmt.Fprintf(w, "warning: slice %s %s; to complete it, run: %s\n", r.Slice, state, humanize.ShellWords(s.ToComplete(r.Slice)...))
	}
	if more := len(lacking) - most; more > 0 {
		fmt.Fprintf(w, "warning: %d of the later slices must be completed in the same way\n", more)
	}
}
