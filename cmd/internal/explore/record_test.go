package explore

import (
	"os"
	"path/filepath"
	"testing"
)

func TestReproducedFindingOfAnEarlierReleaseIsConfirmed(t *testing.T) {
	dir := t.TempDir()
	const stored = `{"schema": 1, "searches": [{"system": "raft", "findings": [
		{"dir": "raft/durable", "runs": 10, "reproduced": 4}, {"dir": "raft/linearizable", "runs": 10}]}]}`
	if err := os.WriteFile(filepath.Join(dir, RecordFile), []byte(stored), 0o644); err != nil {
		t.Fatal(err)
	}
	r, err := readRecord(dir)
	if err != nil {
		t.Fatal(err)
	}
	if f := r.Searches[0].Findings; !f[0].Confirmed || f[1].Confirmed {
		t.Errorf("got %+v and %+v, want only the first confirmed", f[0], f[1])
	}
}
