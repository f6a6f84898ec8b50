package trialproc

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"

	"nines/bench/run/assembly"
	"nines/bench/run/declared"
	"nines/chaos"
	"nines/cmd/internal/capacity"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/internal/suggest"
)

// CapabilitiesCommand is the child process of [Lacks]. Its cluster has a time limit, so it ends even if its parent is
// killed.
type CapabilitiesCommand struct {
	System string `arg:"" help:"Name of a system that this binary adds."`
}

type capabilitiesResponse struct {
	Lacks *chaos.Caps `json:"nines_lacks"` // nil in a line that a library has printed
	Error string      `json:"nines_error"`
}

// Run implements the command.
func (c *CapabilitiesCommand) Run(t console.Terminal, outside assembly.Outside) error {
	i := slices.Index(outside.Names(), c.System)
	if i < 0 {
		return exit.BadInput(suggest.Unknown("system", c.System, outside.Names()))
	}
	lacks, err := declared.Lacks(*outside[i].Declaration)
	r := capabilitiesResponse{Lacks: &lacks}
	if err != nil {
		r.Error = err.Error()
	}
	fmt.Fprintln(t.Out) // a library may have left a line unfinished
	return json.NewEncoder(t.Out).Encode(r)
}

// Lacks is [declared.Lacks] for an outside system, in a child process. An adapter can end its process, as log.Fatal and
// a panic in another goroutine do.
func Lacks(ctx context.Context, system string) (lacks chaos.Caps, err error) {
	scratch, err := os.MkdirTemp("", "nines-capabilities-") // a child that ends early cannot remove the files of its nodes
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	var stdout, stderr outputBuffer
	cmd := exec.CommandContext(ctx, Executable(), "capabilities", system)
	cmd.Args[0] = "nines"
	cmd.Env = append(os.Environ(), "TMPDIR="+scratch)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	cmd.WaitDelay = GracePeriod
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	ended := waitWithinMemory(cmd, capacity.Here(scratch))
	for line := range bytes.Lines(stdout.buf) {
		var r capabilitiesResponse
		if json.Unmarshal(line, &r) != nil || r.Lacks == nil {
			continue
		}
		if r.Error != "" {
			return *r.Lacks, errors.New(r.Error)
		}
		return *r.Lacks, nil
	}
	crash := ExitError{Status: "exit status 0", Stderr: stderr.String()}
	if ended != nil {
		crash.Status = ended.Error()
	}
	return 0, errors.New("its process ended with " + crash.summary())
}
