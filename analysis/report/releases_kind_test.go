package report

import (
	"path/filepath"
	"testing"

	"nines/results"
)

// TestKindsOfReleasedRuns checks that the trials of every release keep their kind.
func TestKindsOfReleasedRuns(t *testing.T) {
	for release, names := range releasedRuns {
		for _, name := range names {
			files, err := filepath.Glob(filepath.Join(unpack(t, release, name), results.TrialsDir, "*", results.FactsFile))
			if err != nil || len(files) == 0 {
				t.Fatalf("%s/%s: found %d trials, %v", release, name, len(files), err)
			}
			r, err := results.ReadTrial(filepath.Dir(files[0]))
			if err != nil {
				t.Fatal(err)
			}
			k := results.KindOf(&r.Facts)
			existing, imported := name == "watch", name == "request-log"
			watch := existing && release != "f96929b" // its watches have no minimum outage, and are analyzed as runs
			if k.IsWatch() != watch || k.IsImported() != imported || k.UsesBroker() != (name == "broker") ||
				k.StartedCluster() != (!existing && !imported) {
				t.Errorf("%s/%s has the kind %+v", release, name, k)
			}
		}
	}
}
