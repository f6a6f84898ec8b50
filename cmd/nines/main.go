// Nines measures the latency, availability and consistency of replicated systems under faults. See
// README.md, or run nines --help.
//
// This package has the flags and the help of each command. The commands are implemented in the packages
// below internal. Each trial of a run is a child process of the same binary.
package main

import (
	"context"
	"io"
	"log"
	"os"
	"os/signal"
	"syscall"

	"nines/adapters/host/sandbox"
	"nines/adapters/host/ssh"
	"nines/adapters/server/pg2pc/pg2pcclient"
	"nines/cmd/nines/internal/capacity"
	"nines/cmd/nines/internal/console"
	"nines/cmd/nines/internal/exit"
	"nines/cmd/nines/internal/kubetarget"
)

func main() {
	log.SetOutput(io.Discard) // only libraries use this logger, such as net/http when a server violates the protocol
	if code, mine := kubetarget.Main(os.Args, os.Stdout, os.Stderr); mine {
		os.Exit(code)
	}
	for _, other := range []func([]string, io.Writer) (int, bool){sandbox.Main, ssh.Main, pg2pcclient.Main} {
		if code, mine := other(os.Args, os.Stderr); mine {
			os.Exit(code)
		}
	}
	capacity.Here(".").LimitHeap()
	ctx, cancel := context.WithCancel(context.Background())
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) { // nohup starts the process with SIGHUP ignored
		signal.Notify(signals, syscall.SIGHUP)
	}
	go handleSignals(signals, cancel, func() { os.Exit(exit.Interrupted) })
	os.Exit(execute(ctx, os.Args[1:], console.Terminal{In: os.Stdin, Out: os.Stdout, Err: os.Stderr}))
}
