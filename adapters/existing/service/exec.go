package service

import (
	"context"
	"fmt"
	"strings"

	"nines/internal/command"
)

// Exec probes a service by running a command. Exit code 0 means success.
type Exec struct{ Argv []string }

// Probe implements [Prober].
func (e Exec) Probe(ctx context.Context) error {
	r, err := command.Run(ctx, e.Argv)
	if err != nil || r.Code == 0 {
		return err
	}
	if r.Output == "" {
		return fmt.Errorf("exit code %d", r.Code)
	}
	last := r.Output[strings.LastIndexByte(r.Output, '\n')+1:]
	return fmt.Errorf("exit code %d: %s", r.Code, last)
}

// Close implements [Prober].
func (Exec) Close() error { return nil }
