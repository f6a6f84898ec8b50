package main

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/cmd/nines/internal/exit"
)

func jepsenFile(name string) string { return filepath.Join("testdata", "histories", name+".edn") }

func TestAnalyzeNegativeResponses(t *testing.T) {
	for name, c := range map[string]struct {
		code          int
		verdict, note string
	}{
		"jepsen-cas-mismatch":    {exit.OK, "ok", "20 operations with :fail whose comparison failed"},
		"maelstrom-absent-key":   {exit.OK, "ok", "15 operations with :fail whose key was absent"},
		"maelstrom-key-vanishes": {exit.Violation, "illegal", "a key does not exist after it had a value, the first in line 6"},
	} {
		t.Run(name, func(t *testing.T) {
			out := filepath.Join(t.TempDir(), "out")
			for _, args := range [][]string{{jepsenFile(name), "--threshold", "error_rate < 1%", "--out", out}, {out}} {
				got := analyzed(t, c.code, args...)
				if got["ok"] != got["due"] || got["gaps"] != 0.0 || got["slo_outage_total_ms"] != 0.0 || got["verdict"] != c.verdict {
					t.Errorf("%v: %v of %v succeeded, %v outages, verdict %v", args, got["ok"], got["due"], got["gaps"], got["verdict"])
				}
				if notes := fmt.Sprint(got["notes"]); !strings.Contains(notes, c.note) {
					t.Errorf("%v: the notes lack %q: %s", args, c.note, notes)
				}
			}
		})
	}
}

func TestAnalyzeInfersNoInitialZero(t *testing.T) {
	if notes := fmt.Sprint(analyzed(t, exit.OK, jepsenFile("zero-note"))["notes"]); strings.Contains(notes, "initial value") {
		t.Error(notes)
	}
}

func TestAnalyzeNemesisThatStopsServer(t *testing.T) {
	file := jepsenFile("nemesis-stop-then-start")
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	renamed := historyFile(t, strings.NewReplacer("stop-db", "down", "start-db", "up").Replace(string(text)))
	for _, args := range [][]string{{file}, {renamed, "--nemesis", "down=up"}} {
		episodes := analyzed(t, exit.OK, args...)["episodes"].([]any)
		if len(episodes) != 2 {
			t.Fatalf("%v: %d faults, want 2", args, len(episodes))
		}
		for i, e := range episodes {
			e, start := e.(map[string]any), float64(3000+8000*i)
			downtime, errors := e["out"].(map[string]any)["total_ms"], e["requests"].(map[string]any)["rejected"]
			if e["start_ms"] != start || e["heal_from_ms"] != start+3000 || downtime != 3000.0 || errors != 12.0 {
				t.Errorf("%v from %v to %v ms has %v ms of downtime and %v errors", e["fault"], e["start_ms"], e["heal_from_ms"], downtime, errors)
			}
		}
	}
}

// TestAnalyzePauseIsUnobserved analyzes histories of 320 s that send nothing, or no probes, for 300 s.
func TestAnalyzePauseIsUnobserved(t *testing.T) {
	for name, c := range map[string]struct {
		from          int // when the pause begins, in ms
		probes, load  bool
		dropped       bool // the CSV file lists the probes that were not sent
		failingAround bool // the requests fail for half a second before and after the pause
	}{
		"requests":             {from: 10_000},
		"probes":               {from: 10_000, probes: true},
		"probes beside a load": {from: 10_000, probes: true, load: true},
		"probes at the start":  {from: 0, probes: true, load: true},
		"probes at the end":    {from: 20_000, probes: true, load: true},
		"dropped probes":       {from: 10_000, probes: true, load: true, dropped: true},
		"failing requests":     {from: 10_000, failingAround: true},
		"failing probes":       {from: 10_000, probes: true, failingAround: true},
	} {
		var csv, edn strings.Builder
		csv.WriteString("session,node,kind,key,arg,result,outcome,due_ms,sent_ms,done_ms,class\n")
		for ms := 0; ms < 320_000; ms += 50 {
			paused, outcome := ms >= c.from && ms < c.from+300_000, "ok"
			if c.failingAround && ms >= c.from-500 && ms < c.from+300_500 {
				outcome = "fail"
			}
			if paused && c.dropped {
				fmt.Fprintf(&csv, "1,n1,write,probe,%d,,dropped,%d,,,probe\n", ms+1, ms)
			}
			for session, class := range []string{"main", "probe"} {
				if class == "main" && paused && !c.load || class == "probe" && (paused || !c.probes) {
					continue
				}
				fmt.Fprintf(&csv, "%d,n1,write,%s,%d,,%s,%d,%[5]d,%d,%[2]s\n", session, class, ms+1, outcome, ms, ms+4)
				for i, kind := range []string{"invoke", outcome} {
					fmt.Fprintf(&edn, "{:time %d, :type :%s, :process %d, :f :write, :value [%[3]d %d], :class :%s}\n", (ms+4*i)*1e6, kind, session, ms+1, class)
				}
			}
		}
		for format, text := range map[string]string{"CSV": csv.String(), "EDN": edn.String()} {
			t.Run(name+" in "+format, func(t *testing.T) {
				file := historyFile(t, text)
				got := analyzed(t, exit.OK, file)
				for _, metric := range []string{"gap_total_ms", "write_gap_total_ms", "slo_outage_total_ms"} {
					if ms, ok := got[metric].(float64); !ok || ms > 1200 || !c.failingAround && ms > 0 {
						t.Errorf("%s is %v", metric, got[metric])
					}
				}
				if pauses := got["unobserved"].([]any); len(pauses) != 1 || math.Abs(pauses[0].(map[string]any)["length_ms"].(float64)-300_000) > 100 {
					t.Errorf("unobserved: %v", pauses)
				}
				for _, threshold := range []string{"gap_max < 5s", "write_downtime < 5s", "partial_outage < 5s"} {
					analyzed(t, exit.Invalid, file, "--threshold", threshold)
				}
			})
		}
	}
}
