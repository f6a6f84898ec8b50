package view

import (
	"fmt"
	"testing"

	"nines/analysis"
	"nines/results"
)

// ledBy is a trial with eight outages of about the given length. Node n1 is in the east, and the others in the west.
func ledBy(leader, adapter string, outage analysis.MS) *analysis.Summary {
	var lengths []analysis.MS
	for i := range 8 {
		lengths = append(lengths, outage+analysis.MS(i))
	}
	s := lateWrites("crash(leader)", 3, lengths...)
	s.Facts.Adapter = adapter
	s.Facts.Nodes = []string{"n1", "n2", "n3"}
	s.Facts.Placement = &results.Placement{Regions: []string{"east", "west", "west"}}
	s.Roles = []analysis.NodeRoles{{Node: leader, Spans: []analysis.RoleSpan{{Role: analysis.RoleLeads, To: 1000}}}}
	return s
}

// wantGroups checks the groups of each cell in the only row of a table with a column for each trial.
func wantGroups(t *testing.T, name, want string, trials ...*analysis.Summary) {
	t.Helper()
	var columns []FaultColumn
	for _, s := range trials {
		columns = append(columns, columnOf(s))
	}
	var got [][]int
	for _, c := range NewFaultTable(columns).Rows[0].Cells {
		got = append(got, c.Groups)
	}
	if fmt.Sprint(got) != want {
		t.Errorf("%s: groups %v, want %s", name, got, want)
	}
}

func TestFaultRowIsRankedOnlyIfLeadersShareARegion(t *testing.T) {
	fast := ledBy("n2", "fast", 1000)
	wantGroups(t, "the same node", "[[0] [1]]", fast, ledBy("n2", "slow", 5000))
	wantGroups(t, "the same region", "[[0] [1]]", fast, ledBy("n3", "slow", 5000))
	wantGroups(t, "different regions", "[[] []]", fast, ledBy("n1", "slow", 5000))
	wantGroups(t, "one of three elsewhere", "[[] [] []]", fast, ledBy("n2", "slow", 5000), ledBy("n1", "slower", 9000))
}

// A cell that does not compete is not ranked, and its leader does not keep the others from being ranked.
func TestFlawedFaultCellDoesNotCompete(t *testing.T) {
	for name, flaw := range map[string]func(*analysis.Summary){
		"lost writes":  func(s *analysis.Summary) { s.Episodes[0].Writes = &analysis.Writes{Lost: 1} },
		"a violation":  func(s *analysis.Summary) { s.Verdict = analysis.VerdictIllegal },
		"invalid":      func(s *analysis.Summary) { s.Valid = false },
		"not injected": func(s *analysis.Summary) { s.Episodes = nil },
	} {
		for _, leader := range []string{"n1", "n2"} {
			flawed := ledBy(leader, "flawed", 100)
			flaw(flawed)
			wantGroups(t, name+", led by "+leader, "[[0] [1] []]", ledBy("n2", "fast", 1000), ledBy("n2", "slow", 5000), flawed)
		}
	}
}
