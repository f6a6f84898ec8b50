package setup

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/bench/scenario"
	"nines/chaos"
)

// TestVariantInTimeouts checks that a matrix value in election timeouts, such as 5T, stays as written in
// the label, while the variant holds the duration.
func TestVariantInTimeouts(t *testing.T) {
	axes := []scenario.Axis{{Path: "faults[0].for", Values: []string{"5T", "90s"}}}
	for value, want := range map[string]string{"5T": "for 2.5s ,for=5T", "90s": "for 90s ,for=90s"} {
		variant, suffix := variantOf(axes, []string{value}, chaos.Timeout(500*time.Millisecond))
		if got := variant[0].Name + " " + variant[0].Value + " " + suffix; got != want {
			t.Errorf("%s: %s, want %s", value, got, want)
		}
	}
}

// The label of a cell names the fields that distinguish it. Of fields that vary together, it names only
// as many as needed.
func TestVariantOf(t *testing.T) {
	axis := func(path string, values ...string) scenario.Axis { return scenario.Axis{Path: path, Values: values} }
	with := func(path string, values ...string) scenario.Axis {
		return scenario.Axis{Path: path, Values: values, Tied: true}
	}
	timing := []string{"{election: 1s}", "{election: 2s}"}
	for _, c := range []struct {
		axes []scenario.Axis
		want string
	}{
		{[]scenario.Axis{axis("nodes", "3", "5"), axis("load.rate", "100", "400")}, ",nodes=3,rate=100 ,nodes=5,rate=400"},
		{[]scenario.Axis{axis("timing", timing...)}, ",timing#1 ,timing#2"},
		{[]scenario.Axis{axis("nodes", "3", "5"), with("faults[0].for", "5s", "10s")}, ",nodes=3 ,nodes=5"},
		{[]scenario.Axis{axis("timing", timing...), with("faults[0].for", "5s", "10s")}, ",for=5s ,for=10s"},
		{[]scenario.Axis{axis("timing", timing...), with("nodes", "3", "3")}, ",timing#1 ,timing#2"},
		{[]scenario.Axis{axis("seed", "1", "1", "2"), with("warmup", "1s", "1s", "1s"), with("nodes", "3", "5", "3")}, ",seed=1,nodes=3 ,seed=1,nodes=5 ,seed=2,nodes=3"},
	} {
		var got []string
		for i := range c.axes[0].Values {
			var values []string
			for _, a := range c.axes {
				values = append(values, a.Values[i])
			}
			variant, suffix := variantOf(c.axes, values, chaos.Timeout(time.Second))
			if len(variant) != len(c.axes) || variant[len(variant)-1].Value != values[len(values)-1] {
				t.Errorf("%v: %v", values, variant)
			}
			got = append(got, suffix)
		}
		if text := strings.Join(got, " "); text != c.want {
			t.Errorf("%s:\n got %s\nwant %s", fmt.Sprint(c.axes), text, c.want)
		}
	}
}
