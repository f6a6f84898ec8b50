package exit

import (
	"context"
	"time"
)

// interruptGrace is how long interrupted work may take to end by itself, with its own message.
const interruptGrace = 2 * time.Second

// Interruptible runs work that cannot be canceled at every point, such as reading a pipe or checking a
// history. Soon after ctx ends, it returns [ErrInterrupted] and leaves the work to end with the process.
// The work must therefore start no process, change no cluster, and write each file atomically.
func Interruptible(ctx context.Context, work func() error) error {
	_, err := InterruptibleValue(ctx, func() (struct{}, error) { return struct{}{}, work() })
	return err
}

// InterruptibleValue is [Interruptible] for work that has a result.
func InterruptibleValue[T any](ctx context.Context, work func() (T, error)) (T, error) {
	var value T
	done := make(chan error, 1)
	go func() {
		var err error
		value, err = work()
		done <- err
	}()
	select {
	case err := <-done:
		return value, err
	case <-ctx.Done():
	}
	select {
	case err := <-done:
		return value, err
	case <-time.After(interruptGrace):
		var none T
		return none, ErrInterrupted
	}
}
