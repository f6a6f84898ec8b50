package explore

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"nines/bench/explore"
	"nines/cmd/internal/attempt"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/sliceset"
	"nines/internal/humanize"
	"nines/results"
)

// Merge merges the slices of a search into the directory of an ordinary one, and reports it.
func Merge(ctx context.Context, t console.Terminal, r sliceset.Request) error {
	records, err := readSlices(r)
	if err != nil {
		return err
	}
	first := records[r.Inputs[0].Dir]
	s := &session{
		Outside: r.Outside, Quiet: r.Output.Quiet, JSON: r.Output.JSON, Checks: r.Checks,
		dir: r.Inputs[0].Dir, record: first,
	}
	if err := s.recall(); err != nil {
		return err
	}
	for _, in := range r.Inputs {
		if err := records[in.Dir].checkSystems(s.Scenario); err != nil {
			return exit.BadInput(fmt.Errorf("%s: %w", in.Dir, err))
		}
	}
	var present []results.SliceRecord
	var inputs []sliceset.Input // the attempt that counts comes before the others at its slice
	for _, slice := range r.Present() {
		in, err := r.Choose(slice, "its trials", func(in sliceset.Input) (attempt.Outcome, error) { return records[in.Dir].progress(), nil })
		if err != nil {
			return err
		}
		present = append(present, records[in.Dir].Slices[0])
		inputs = append(inputs, in)
		for _, other := range r.Attempts(slice) {
			if other.Dir != in.Dir {
				inputs = append(inputs, other)
			}
			if !other.IsCopy && records[other.Dir].hasViolations() {
				r.Use(other, "its findings")
			}
		}
	}
	s.record = &record{
		Schema: first.Schema, Versions: first.Versions, Scenario: first.Scenario, Settings: first.firstSettings(),
		Command: r.Command(results.Slice{}), Slices: results.AllSlices(r.Count, present),
	}
	if err := s.makeSpaces(); err != nil {
		return err
	}
	out, err := r.OpenOut(ctx, r.Out)
	if err != nil {
		return err
	}
	defer out.Close()
	s.dir = out.Dir
	for i := range s.spaces {
		if err := s.mergeSystem(ctx, i, inputs, records); err != nil {
			return err
		}
	}
	if err := s.record.write(s.dir); err != nil {
		return err
	}
	r.Advise(t.Err, s.record.Slices)
	return s.report(ctx, t, nil)
}

// readSlices returns the record of each slice by its directory, if all belong to one search.
func readSlices(r sliceset.Request) (map[string]*record, error) {
	records := make(map[string]*record)
	for _, in := range r.Inputs {
		one, err := readRecord(in.Dir)
		if err != nil {
			return nil, exit.BadInput(err)
		}
		records[in.Dir] = one
	}
	err := r.Require("builds of nines", func(in sliceset.Input) ([]sliceset.Property, error) {
		return sliceset.Build(records[in.Dir].Versions), nil
	})
	if err != nil {
		return nil, err
	}
	return records, r.Require("searches", func(in sliceset.Input) ([]sliceset.Property, error) {
		return records[in.Dir].properties(in.Dir, r.Outside)
	})
}

// progress returns how far an attempt at a slice has got. It leaves out the findings, because those of all attempts
// are merged.
func (r *record) progress() attempt.Outcome {
	o := attempt.Outcome{State: attempt.Valid}
	for _, s := range r.Searches {
		o.Trials += s.Coverage.Trials
		if !s.Conclusive() {
			o.State = attempt.Invalid
		}
	}
	if !r.Slices[0].Complete {
		o.State = attempt.Unfinished
	}
	return o
}

func (r *record) hasViolations() bool {
	return slices.ContainsFunc(r.Searches, func(s explore.State) bool { return len(s.Violations()) > 0 })
}

// mergeSystem merges the searches of system i, in place of what an earlier merge has left.
func (s *session) mergeSystem(ctx context.Context, i int, inputs []sliceset.Input, records map[string]*record) error {
	space := s.spaces[i]
	var parts []explore.SliceResult
	for _, in := range inputs {
		parts = append(parts, explore.SliceResult{
			Slice: in.Slice, State: &records[in.Dir].Searches[i],
			Copy: func(from, to string) error { return sliceset.Copy(ctx, in.Dir, filepath.Join(space.Label, from), to) },
		})
	}
	if err := os.RemoveAll(s.dirOf(space)); err != nil {
		return err
	}
	state, err := space.Merge(s.dirOf(space), parts)
	s.record.Searches = append(s.record.Searches, state)
	return err
}

// printSlices ends the summary of a slice or of a merged search.
func (s *session) printSlices(w io.Writer) {
	switch r := s.record; {
	case r.isMerged():
		fmt.Fprintln(w)
		printWrapped(w, "", "Merged from "+results.DescribeSlices(r.Slices)+". The time is that of the longest slice.")
		for _, state := range r.Searches {
			if len(state.OtherTimeScales) > 0 {
				printWrapped(w, "", describeTimeScales(state.System, append([]time.Duration{state.TimeScale}, state.OtherTimeScales...)))
			}
		}
		if gaps := r.gaps(); gaps != nil {
			printWrapped(w, "", "The search is incomplete. "+strings.Join(gaps, " "))
		}
		fmt.Fprintf(w, "Results: %s\n", s.dir)
	case !r.Slice.IsZero():
		fmt.Fprintln(w)
		printWrapped(w, "", fmt.Sprintf("This is only slice %s of the search. Combine the slices with nines merge.", r.Slice))
	}
}

func describeTimeScales(system string, scales []time.Duration) string {
	var words []string
	for _, scale := range scales {
		words = append(words, scale.String())
	}
	return fmt.Sprintf("The slices measured different time scales for %s (%s). --time-scale gives all the same one.", system, humanize.All(words))
}
