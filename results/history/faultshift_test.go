package history

import (
	"reflect"
	"testing"
	"time"

	"nines/bench"
)

func TestShiftMovesEveryTimeOfAFault(t *testing.T) {
	faultAt := func(at time.Duration) bench.Interval {
		return bench.Interval{
			Start: at, Injected: at, HealFrom: at, End: bench.Never,
			Parts:  []bench.FaultPart{{From: at, To: at, End: bench.Never}},
			Cuts:   []bench.Cut{{From: at, To: at}},
			Stages: []bench.StageRecord{{Start: at}},
			Operations: []bench.Operation{{
				Steps: []bench.OperationStep{{Start: at, End: at}}, Triggered: &bench.TriggeredFault{Start: at, End: at},
			}},
		}
	}
	given := faultAt(5 * time.Second)
	shifted := given
	shiftFault(&shifted, 2*time.Second)
	if want := faultAt(3 * time.Second); !reflect.DeepEqual(shifted, want) {
		t.Errorf("got %+v, want %+v", shifted, want)
	}
	if !reflect.DeepEqual(given, faultAt(5*time.Second)) {
		t.Errorf("the caller's fault became %+v", given)
	}
}
