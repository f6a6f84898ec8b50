package history

import (
	"strings"
	"testing"
	"time"
)

const heyHeader = "response-time,status-code,offset\n"

func TestHeyEndsAtAMillionRows(t *testing.T) {
	h, err := parseString(heyHeader+strings.Repeat("0,200,0.1\n", 1_000_000), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if !h.Facts.Elsewhere.Log.EndsEarly {
		t.Error("the rest of the test would count as an outage")
	}
}

func TestEndsOfAppendedRuns(t *testing.T) {
	const (
		twoTests = heyHeader + "0.01,200,2.5\n0.01,200,3\n" + heyHeader + "0.01,200,4.5\n0.01,200,5\n0.01,2"
		oneClock = "at,took,ok\n2500,1,true\n2600,1,true\n2700,1,true\n70500,1,true\n70600,1,true\n70700,1,true\n110000,1,true\n160000,1,true\n170000,1,true\n"
		columns  = "start=at:ms,latency=took:ms,ok=ok"
	)
	for _, c := range []struct {
		text, columns string
		run           int
		first         time.Duration
		endsEarly     bool
	}{
		{twoTests, "", 1, 2500 * time.Millisecond, false},
		{twoTests, "", 2, 4500 * time.Millisecond, true},
		{oneClock, columns, 1, 2500 * time.Millisecond, false},
		{oneClock, columns, 2, 0, false}, // the time before it belongs to the first run
	} {
		h, err := parseString(c.text, Options{Columns: c.columns, Run: c.run})
		if err != nil {
			t.Fatal(err)
		}
		if first, early := h.Samples[0].Due, h.Facts.Elsewhere.Log.EndsEarly; first != c.first || early != c.endsEarly {
			t.Errorf("run %d of %q starts at %v, and ends early: %t", c.run, c.text, first, early)
		}
	}
}
