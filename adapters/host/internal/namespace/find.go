//go:build linux

package namespace

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"strings"
	"time"
)

// Find determines how the current user can create a container, with its own network if alone is set. To
// test each method, it runs this binary in a container with argv[0] set to try. That process must
// exercise what the caller needs and print any failure to standard error. If no method works, the error
// explains how to enable one.
func Find(ctx context.Context, alone bool, try string) (Door, error) {
	ways := []Door{{User: true, Alone: alone}}
	if os.Geteuid() == 0 {
		// Root needs no user namespace, and inside one it could not read other users' files. Root in a
		// container may need one nevertheless.
		ways = []Door{{Alone: alone}, {User: true, Alone: alone}}
	}
	var errs []error
	for _, d := range ways {
		err := d.try(ctx, try)
		switch {
		case err == nil:
			return d, nil
		case errors.Is(err, errSlow), ctx.Err() != nil:
			return Door{}, err
		}
		errs = append(errs, err)
	}
	return Door{}, deniedError{errs[0], remedy(errs[0], readSetting, os.Geteuid() == 0)}
}

// A deniedError says why namespaces cannot be created, and how to allow them.
type deniedError struct {
	cause  error
	remedy string
}

func (e deniedError) Error() string { return e.cause.Error() + "; " + e.remedy }
func (e deniedError) Unwrap() error { return e.cause }

// Remedy returns the fix by itself, for nines doctor.
func (e deniedError) Remedy() string { return e.remedy }

var errSlow = errors.New("the namespace self-test did not finish within 20s")

// try runs the self-test with the given name in a container.
func (d Door) try(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeoutCause(ctx, 20*time.Second, errSlow)
	defer cancel()
	cmd := exec.CommandContext(ctx, self)
	cmd.Args[0] = name
	alive, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	defer alive.Close()
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	release, err := d.Confine(cmd, 0)
	if err != nil {
		return err
	}
	defer release()
	err = cmd.Run()
	switch text := strings.TrimSpace(stderr.String()); {
	case err != nil && ctx.Err() != nil:
		return context.Cause(ctx)
	case err != nil && text != "":
		return errors.New(text)
	}
	return err
}
