package sysfile

import (
	"strings"
	"testing"
)

func TestJoinPosition(t *testing.T) {
	for text, want := range map[string]uint64{
		"17": 17, "4294967296": 1 << 32, "2 5": 2<<32 + 5, "1 4294967296": 0, "-1": 0, "x": 0,
		"1006.0": 1006, "1.1e3": 1100, "1.234567e+06": 1234567, "0.5": 0, "NaN": 0, "9007199254740993": 1<<53 + 1,
	} {
		if got := joinPosition(strings.Fields(text)); got != want {
			t.Errorf("%q is position %d, want %d", text, got, want)
		}
	}
}
