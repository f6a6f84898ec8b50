package cmd

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"nines/cmd/internal/resultdir"
	"nines/internal/testenv"
	"nines/results"
)

// BenchmarkVirtual reports the speedup of virtual time over real time, including the writing of the
// trial's files.
func BenchmarkVirtual(b *testing.B) {
	lasts := testenv.Size(10 * time.Minute)
	for _, system := range []string{"paxos", "raft", "omnipaxos", "etcdraft", "hashiraft"} {
		for _, probes := range []int{10, 100} {
			b.Run(fmt.Sprintf("system=%s/probes=%d", system, probes), func(b *testing.B) {
				var took time.Duration
				for b.Loop() {
					dir := filepath.Join(b.TempDir(), "run")
					out, err := exec.Command(os.Args[0], "run", "steady", "--systems", system, "--time", "virtual", "--duration", lasts.String(),
						"--rate", "100", "--set", fmt.Sprint("probes.rate=", probes), "--out", dir).CombinedOutput()
					if err != nil {
						b.Fatalf("%v: %s", err, out)
					}
					trial := resultdir.TrialPath(dir, system+"-1")
					r, err := results.ReadTrial(trial)
					if err != nil {
						b.Fatal(err)
					}
					last, err := os.Stat(filepath.Join(trial, results.FactsFile))
					if err != nil {
						b.Fatal(err)
					}
					took += last.ModTime().Sub(r.Facts.Started)
				}
				b.ReportMetric(float64(b.N)*lasts.Seconds()/took.Seconds(), "times-real")
				b.ReportMetric(0, "ns/op")
			})
		}
	}
}
