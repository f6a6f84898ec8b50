package trialproc

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/pprof"
)

// profileVar is the environment variable that makes each trial write a CPU profile.
const profileVar = "NINES_PROFILE"

// profileFile is the name of the profile in the trial's directory.
const profileFile = "cpu.pprof"

// profile starts the CPU profile, if one is requested.
func profile(dir string) (end func() error, err error) {
	if os.Getenv(profileVar) == "" {
		return func() error { return nil }, nil
	}
	f, err := os.Create(filepath.Join(dir, profileFile))
	if err != nil {
		return nil, fmt.Errorf("start the CPU profile: %w", err)
	}
	if err := pprof.StartCPUProfile(f); err != nil {
		return nil, errors.Join(fmt.Errorf("start the CPU profile: %w", err), f.Close())
	}
	return func() error {
		pprof.StopCPUProfile()
		return f.Close()
	}, nil
}
