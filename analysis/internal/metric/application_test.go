package metric

import "testing"

func TestEqualDowntimesAddNone(t *testing.T) {
	first, second := 0.1, 0.2
	if got := added(Of(first+second), Of(0.3), 0.3).Estimate; got != 0 {
		t.Errorf("the application added %v ms", got)
	}
}
