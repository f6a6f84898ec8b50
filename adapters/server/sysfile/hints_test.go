package sysfile

import (
	"strings"
	"testing"
)

func TestMisplacedFields(t *testing.T) {
	for text, want := range map[string]string{
		"port: 80":       "under client",
		"protocol: http": "under client",
		"rate: 5":        "under probes",
		"ports: [80]":    "under processes",
		"processes: [{command: db, start_timeout: 5s}]": "at the top level",
	} {
		if _, err := Parse("db.yaml", []byte("format: 1\n"+text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}
