package trialproc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"

	"nines/bench/explore"
	"nines/bench/run/assembly"
	"nines/cmd/internal/capacity"
	"nines/cmd/internal/console"
)

// A Worker is a process that runs many trials of a search in virtual time, one after another.
//
// The parent runs "nines worker", writes one [explore.Job] at a time to its standard input, and reads a
// response from its standard output, both as JSON. The worker exits when its input ends.
type Worker struct {
	cmd    *exec.Cmd
	stdin  io.WriteCloser
	stdout *json.Decoder
	stderr outputBuffer
	exited chan error
}

type workerResponse struct {
	Outcome explore.Outcome
	Error   string
	Stuck   *console.Stuck // the worker ends
}

// ServeWorker is the worker's side.
func ServeWorker(ctx context.Context, stdin io.Reader, stdout io.Writer, outside assembly.Outside) error {
	runtime.GOMAXPROCS(1)
	// Trials leave little behind, so the heap would be collected constantly if only its growth counted.
	const heap = 128 << 20
	ballast := make([]byte, heap) // never touched, so it takes no memory
	defer runtime.KeepAlive(ballast)
	debug.SetGCPercent(100)
	in, out := json.NewDecoder(stdin), json.NewEncoder(stdout)
	tell := func(why *console.Stuck) { _ = out.Encode(workerResponse{Stuck: why}) } // the parent may be gone
	trials := explore.NewMemory(outside.WithProtocols(), exitWhenStuck(tell))
	for {
		var j explore.Job
		if err := in.Decode(&j); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("read a trial: %w", err)
		}
		var r workerResponse
		var err error
		if r.Outcome, err = trials.Run(ctx, j); err != nil {
			r.Error = err.Error()
		}
		if err := out.Encode(r); err != nil {
			return err
		}
	}
}

// StartWorker starts a worker, which is killed before it exhausts the memory of the machine that has dir.
func StartWorker(dir string) (*Worker, error) {
	w := &Worker{cmd: exec.Command(Executable(), "worker"), exited: make(chan error, 1)}
	read, write, err := os.Pipe() // unlike StdoutPipe, it may be read while Wait runs
	if err != nil {
		return nil, err
	}
	defer write.Close()
	w.cmd.Args[0], w.cmd.Stdout, w.cmd.Stderr, w.stdout = "nines", write, &w.stderr, json.NewDecoder(read)
	ownProcessGroup(w.cmd)
	if w.stdin, err = w.cmd.StdinPipe(); err == nil {
		err = w.cmd.Start()
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start a worker: %w", err), read.Close())
	}
	go func() {
		err := waitWithinMemory(w.cmd, capacity.Here(dir))
		_ = read.Close() // the process has ended, so there is nothing left to lose
		w.exited <- err
	}()
	return w, nil
}

// Run runs a trial. After an error the worker has ended. The error is an [*ExitError] if it crashed or hung.
func (w *Worker) Run(ctx context.Context, j explore.Job) (explore.Outcome, error) {
	stop := context.AfterFunc(ctx, func() { _ = w.cmd.Process.Kill() }) // the process may have exited
	var r workerResponse
	err := json.NewEncoder(w.stdin).Encode(j)
	if err == nil {
		err = w.stdout.Decode(&r)
	}
	if stop() && err == nil && r.Error == "" && r.Stuck == nil {
		return r.Outcome, nil
	}
	switch ended := w.Close(); {
	case ctx.Err() != nil:
		return r.Outcome, context.Cause(ctx)
	case r.Error != "":
		return r.Outcome, errors.New(r.Error)
	case ended != nil:
		err = ended
	}
	return r.Outcome, &ExitError{Status: err.Error(), Stderr: w.stderr.String(), Stuck: r.Stuck}
}

// Close waits for the worker to exit.
func (w *Worker) Close() error {
	_ = w.stdin.Close() // the process may have exited
	return <-w.exited
}
