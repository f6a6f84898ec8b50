package analysis

import (
	"encoding/json"
	"math"
	"strings"
	"testing"

	"nines/results"
)

func encoded(t testing.TB, s Summary) string {
	t.Helper()
	b, err := json.Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// Missing and infinite values survive a JSON round trip.
func TestJSON(t *testing.T) {
	for name, analyzed := range analyzedEdges() {
		t.Run(name, func(t *testing.T) {
			first := encoded(t, analyzed)
			var s Summary
			if err := json.Unmarshal([]byte(first), &s); err != nil {
				t.Fatal(err)
			}
			if again := encoded(t, s); again != first {
				t.Errorf("encoded, decoded and encoded again:\n%s\n%s", first, again)
			}
			if strings.Count(first, `"goodput_ops_s":`) != 1 {
				t.Errorf("a field is there twice: %s", first)
			}
		})
	}
	s := analyzedEdges()["no samples"]
	var back Summary
	if err := json.Unmarshal([]byte(encoded(t, s)), &back); err != nil {
		t.Fatal(err)
	}
	if !math.IsNaN(back.SuccessRatio) || !math.IsNaN(back.PerOp.CPU) || !math.IsNaN(back.Episodes[0].LostOps) {
		t.Errorf("no figure became one: %v %v %v", back.SuccessRatio, back.PerOp.CPU, back.Episodes[0].LostOps)
	}
}

// longestWrite records the size of the largest write and of all together.
type longestWrite struct{ longest, total int }

func (w *longestWrite) Write(b []byte) (int, error) {
	w.longest, w.total = max(w.longest, len(b)), w.total+len(b)
	return len(b), nil
}

func TestLongTimelineIsNotHeldInMemory(t *testing.T) {
	var w longestWrite
	if err := results.EncodeJSON(&w, []Summary{{Throughput: math.NaN(), Timeline: make([]Bin, 20_000)}}); err != nil {
		t.Fatal(err)
	}
	if w.longest > w.total/100 {
		t.Errorf("%d of %d bytes were written at once", w.longest, w.total)
	}
}
