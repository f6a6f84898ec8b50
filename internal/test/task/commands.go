package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"nines/internal/test/report"
)

// A goCommand is the name or the path of the go binary.
type goCommand string

// args returns the command line of a go command.
func (g goCommand) args(args ...string) []string { return append([]string{string(g)}, args...) }

// module describes the main module, whose path a fork may have changed.
func (g goCommand) module(ctx context.Context) (m report.Module, err error) {
	text, err := output(command(ctx, g.args("list", "-m", "-json")...))
	if err != nil {
		return m, err
	}
	err = json.Unmarshal([]byte(text), &m)
	return m, err
}

// command returns a command that prints to this process's output. When ctx ends, the command is interrupted
// instead of killed, so that it can remove what it has started.
func command(ctx context.Context, argv ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	return cmd
}

// execute runs a command, and names it in the error.
func execute(cmd *exec.Cmd) error {
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w", strings.Join(cmd.Args, " "), err)
	}
	return nil
}

// output runs a command, and returns its standard output without the surrounding space.
func output(cmd *exec.Cmd) (string, error) {
	var out strings.Builder
	cmd.Stdout = &out
	err := execute(cmd)
	return strings.TrimSpace(out.String()), err
}
