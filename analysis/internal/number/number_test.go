package number

import (
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"nines/bench"
)

// Missing and infinite times survive a JSON round trip.
func TestMSAsJSON(t *testing.T) {
	for want, value := range map[string]MS{"1.5": Millis(1500 * time.Microsecond), `"inf"`: Millis(bench.Never), "null": NaN()} {
		text, err := json.Marshal(value)
		if err != nil || string(text) != want {
			t.Errorf("%v is written as %s (%v), want %s", value, text, err, want)
		}
		var back MS
		if err := json.Unmarshal(text, &back); err != nil || fmt.Sprint(back) != fmt.Sprint(value) {
			t.Errorf("%s is read as %v (%v), want %v", text, back, err, value)
		}
	}
	var m MS
	if err := json.Unmarshal([]byte(`"soon"`), &m); err == nil {
		t.Errorf("a word is read as %v", m)
	}
}

func TestRangeAsJSON(t *testing.T) {
	var out strings.Builder
	err := Encode(jsontext.NewEncoder(&out), Range{Mean: 0.5, Lo: math.NaN(), Hi: 1})
	text := strings.TrimSpace(out.String())
	if want := `{"mean":0.5,"lo":null,"hi":1}`; err != nil || text != want {
		t.Fatalf("got %s (%v), want %s", text, err, want)
	}
	var back Range
	if err := Decode(jsontext.NewDecoder(strings.NewReader(text)), &back); err != nil || back.Mean != 0.5 || !math.IsNaN(back.Lo) || back.Hi != 1 {
		t.Errorf("%s is read as %+v (%v)", text, back, err)
	}
}

func TestDuration(t *testing.T) {
	if got := Duration(1.5); got != 1500*time.Microsecond {
		t.Errorf("1.5 ms is %v", got)
	}
	if got := Duration(NaN()); got != 0 {
		t.Errorf("a missing time is %v, want 0", got)
	}
}

func TestRatioOfNothingIsMissing(t *testing.T) {
	if got := Ratio(1, 0); !math.IsNaN(got) {
		t.Errorf("got %v, want NaN", got)
	}
}
