package watch

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/project"
	"nines/cmd/internal/prober"
	"nines/results"
	"nines/testbed/support/golden"
)

func down(from, to float64, what string) prober.Outage {
	seconds := func(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }
	return prober.Outage{From: seconds(from), To: seconds(to), What: what}
}

// TestFinalOutages checks that an outage is printed again only if lost writes made it longer.
func TestFinalOutages(t *testing.T) {
	var lines strings.Builder
	v := &session{base: time.Now(), lines: &lines}
	gaps := func(list ...analysis.Outage) analysis.Outages {
		return analysis.Outages{Measured: true, Resolution: 60, List: list}
	}
	s := analysis.Summary{
		Writes: &analysis.Writes{Lost: 100},
		Gaps:   gaps(analysis.Outage{Start: 1000, Length: 1000}),
		ByKind: []analysis.KindOut{{Kind: "write", Gaps: gaps(analysis.Outage{Start: 1020, Length: 1000}, analysis.Outage{Start: 4000, Length: 3000, Lower: 2940, Upper: 3060})}},
	}
	live := []prober.Outage{down(1, 2, prober.ReadsAndWrites), down(6, 7, "writes")}
	live[1].Leader, live[1].LeaderAfter = "n2", 500*time.Millisecond
	all := v.finalOutages(&s, live)
	if len(all) != 2 || strings.Count(lines.String(), "\n") != 1 {
		t.Fatalf("%d outages, and the lines %q; want 2 and one line", len(all), &lines)
	}
	if o := all[1]; o.What != "writes" || o.Length() != 3*time.Second || o.ErrorBound() != 60*time.Millisecond || o.Leader != "n2" || o.LeaderAfter != 2500*time.Millisecond {
		t.Errorf("got %+v, want writes down for 3 s ± 60 ms, and the leader n2 after 2.5 s", o)
	}
	_, line, _ := strings.Cut(lines.String(), "  ")
	golden.Open(t).Check(t, "longer outage", line)
}

// TestMarkedOutages checks that each mark gets all downtime until the next mark, which may be zero.
func TestMarkedOutages(t *testing.T) {
	v := &session{base: time.Now()}
	for _, m := range []struct {
		at   float64
		text string
	}{{10, "kill(leader)"}, {20, "kill(follower)"}, {30.01, "kill(leader)"}, {34, "healed"}, {50, "late"}} {
		v.journal.markTexts = append(v.journal.markTexts, m.text)
		v.journal.markTimes = append(v.journal.markTimes, v.base.Add(time.Duration(m.at*float64(time.Second))))
	}
	var got strings.Builder
	for _, row := range v.outageRows([]prober.Outage{
		down(3, 4, "writes"),                            // before the first mark
		down(11, 12, prober.ReadsAndWrites),             // two outages from one fault
		down(13, 13.5, "writes"),                        //
		down(30, 35, "reads"), down(30, 35.5, "writes"), // marked slightly late, and healed before the outage ended
		down(49, 52, prober.ReadsAndWrites), // marked after the outage began
	})[1:] {
		fmt.Fprintln(&got, row[0], row[1], row[5])
	}
	const want = `outage 1.000 writes
kill(leader) 1.500 reads and writes
kill(follower) 0.000 
kill(leader) 5.500 reads and writes
healed 0.000 
late 3.000 reads and writes
`
	if got.String() != want {
		t.Errorf("got\n%s\nwant\n%s", got.String(), want)
	}
}

// An annotation is escaped so that a spreadsheet does not run it as a formula, and nines project reads
// back the original text.
func TestMarkIsNotAFormula(t *testing.T) {
	run, err := results.Create(t.TempDir(), results.Manifest{})
	if err != nil {
		t.Fatal(err)
	}
	v := &session{base: time.Now(), run: run}
	v.journal.markTexts, v.journal.markTimes = []string{"=2+2"}, []time.Time{v.base}
	if err := v.writeOutages(nil); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(run.Path(OutagesFile))
	if err != nil || !strings.Contains(string(text), "\n'=2+2,") {
		t.Fatalf("%v:\n%s", err, text)
	}
	if episodes, _, err := project.ReadCSV(OutagesFile, bytes.NewReader(text)); err != nil || episodes[0].Fault != "=2+2" {
		t.Errorf("read %+v: %v", episodes, err)
	}
}

func TestProjectionKnowsEveryColumn(t *testing.T) {
	file := strings.Join(OutageColumns(), ",") + "\ncrash(leader),1.5" + strings.Repeat(",", len(OutageColumns())-2)
	if rows, notes, err := project.ReadCSV(OutagesFile, strings.NewReader(file)); err != nil || len(rows) != 1 || notes != nil {
		t.Errorf("got %v with the notes %q, %v", rows, notes, err)
	}
}
