package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// A goCommand is the name or the path of the go binary.
type goCommand string

// args returns the command line of a go command.
func (g goCommand) args(args ...string) []string { return append([]string{string(g)}, args...) }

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
