package sysfile

import "testing"

// The tests that start clusters are in an external package, because their helpers import this one.
const (
	FakeFile = fakeFile
	Minimal  = minimal
)

func MustParse(t *testing.T, text string) *File { return mustParse(t, text) }
