package report

import (
	"encoding/csv"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"nines/analysis/scorecard"
)

func TestScorecardCSVHasTheValuesOfTheJSON(t *testing.T) {
	c, dir, _ := writeScorecard(t, scoredRow("=1+1", 5000, 1), scoredRow("paxos", 5200, 2))
	firstRow := func(file, column string) string {
		lines, err := csv.NewReader(strings.NewReader(rendered(os.ReadFile(filepath.Join(dir, file))).text(t))).ReadAll()
		if err != nil || !slices.Contains(lines[0], column) {
			t.Fatalf("%s lacks %s (%v)", file, column, err)
		}
		return lines[1][slices.Index(lines[0], column)]
	}
	for file, row := range map[string]any{scorecard.SystemsCSV: c.Rows[0], scorecard.FaultsCSV: c.Rows[0].Faults[0]} {
		if got := firstRow(file, "system"); got != "'=1+1" {
			t.Errorf("%s names the system %s", file, got)
		}
		for field, value := range reflect.ValueOf(row).Fields() {
			v, ok := value.Interface().(scorecard.Value)
			if !ok {
				continue
			}
			column, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			want := ""
			if v.Value != nil {
				want = strconv.FormatFloat(*v.Value, 'f', -1, 64)
			}
			if got := firstRow(file, column); got != want {
				t.Errorf("%s: %s is %q, want %q", file, column, got, want)
			}
		}
	}
}
