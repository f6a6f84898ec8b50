package main

import (
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestStoreSurvivesTornWrites(t *testing.T) {
	name := filepath.Join(t.TempDir(), "log")
	for stored := range uint64(3) {
		s, err := openStore(name)
		if err != nil {
			t.Fatal(err)
		}
		if last, err := s.LastIndex(); last != stored || err != nil {
			t.Fatalf("last index %d, %v: want %d", last, err, stored)
		}
		if err := s.StoreLog(&raft.Log{Index: stored + 1}); err != nil {
			t.Fatal(err)
		}
		if _, err := s.file.WriteString(`{"Logs":[`); err != nil {
			t.Fatal(err)
		}
		if err := s.file.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
