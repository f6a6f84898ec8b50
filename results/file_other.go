//go:build !linux

package results

import "os"

// createUnnamed returns nil, because only Linux can name a file after it was written.
func createUnnamed(string) (file *os.File, link func(name string) error) { return nil, nil }
