package report

import (
	"os"
	"path/filepath"
	"testing"

	"nines/analysis/scorecard"
	"nines/results"
)

func TestScorecardNamesItsTransport(t *testing.T) {
	for recorded, want := range map[string]string{
		results.TCPTransport: "tcp",
		"":                   "messages", // as earlier releases recorded it
	} {
		row := scoredRow("paxos", 3000, 1.2)
		for i := range row.Steps.Faults.Trials {
			f := &row.Steps.Faults.Trials[i].Facts
			f.Host = "inproc"
			f.Transport = recorded
		}
		_, dir, summary := writeScorecard(t, row)
		mustSay(t, summary, "transport="+want)
		for name, text := range map[string]string{
			scorecard.TablesFile:                    "transport=" + want,
			scorecard.PageFile:                      "transport=" + want,
			"charts/faults-consensus-protocols.svg": "transport=" + want,
			scorecard.File:                          `"transport": "` + want + `"`,
			scorecard.SystemsCSV:                    "," + want,
			scorecard.FaultsCSV:                     "," + want,
		} {
			file, err := os.ReadFile(filepath.Join(dir, name))
			if err != nil {
				t.Fatal(err)
			}
			mustSay(t, string(file), text)
		}
	}
}
