package view

import (
	"slices"
	"testing"

	"nines/analysis/scorecard"
)

func TestLossRowNamesWhatIsLost(t *testing.T) {
	on := func(host, transport string) FaultColumn {
		s := lateWrites("loss(leader, 30%)", 3, 1000)
		s.Facts.Host, s.Facts.Transport = host, transport
		return columnOf(s)
	}
	for want, columns := range map[string][]FaultColumn{
		"Leader: 30% message loss":           {on("inproc", ""), on("sandbox", "messages")},
		"Leader: 30% packet loss":            {on("inproc", "tcp"), on("sandbox", "")},
		"Leader: 30% message or packet loss": {on("inproc", ""), on("sandbox", "")},
	} {
		if got := NewFaultTable(columns).Rows[0].Words; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOnlyMismatchesOfItsSystemsAreMarked(t *testing.T) {
	column := columnOf(lateWrites("stop(leader)", 3, 0), lateWrites("crash(leader)", 3, 1000))
	column.Name = "label"
	for _, s := range column.Trials {
		s.Facts.Adapter = "a"
	}
	table := NewFaultTable([]FaultColumn{column})
	table.markMismatches([]scorecard.Mismatch{{Adapter: "a", Fault: "stop(leader)", Real: "waited"}, {Adapter: "b", Fault: "crash(leader)"}})
	got := append([]string{table.Rows[0].Words, table.Rows[1].Words}, table.Mismatches...)
	want := []string{"Leader stops gracefully §", "Leader crashes", "§ Unlike label, a real server on its library waited."}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
