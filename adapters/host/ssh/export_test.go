//go:build linux

package ssh

import "nines/adapters/host/internal/remote"

// Exported for tests that need a shorter idle timeout, or do not compress the agent.
var (
	OpenFor = open
	Silence = remote.IdleTimeout
)
