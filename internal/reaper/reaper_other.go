//go:build !unix

package reaper

// Start starts nothing, so the directory remains if this process is killed.
func Start(string) (stop func(), err error) { return func() {}, nil }
