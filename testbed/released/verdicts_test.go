package released

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/internal/testenv"
)

var (
	fromFlag = flag.String("from", "", "the commit to compare with, or the absolute path of its binary; by default the last release")
	toFlag   = flag.String("to", "", "the commit to test, or the absolute path of its binary; by default the working tree")
)

const (
	lastRelease       = "3258aaef"
	comparedScenarios = 40
)

// TestSameVerdictsAsTheLastRelease runs generated scenarios with both versions: first without thresholds, and then with
// thresholds on every metric. The first run of the earlier version is the baseline of both.
func TestSameVerdictsAsTheLastRelease(t *testing.T) {
	testenv.Search(t)
	testenv.Integration(t)
	earlier, later := binaryOf(t, cmp.Or(*fromFlag, lastRelease)), binaryOf(t, *toFlag)
	var corrected []correction
	if *fromFlag == "" && *toFlag == "" {
		corrected = corrections()
	}
	for seed := range testenv.ConsecutiveSeeds(comparedScenarios) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			text := generateScenario(seed)
			file := filepath.Join(t.TempDir(), "generated.yaml")
			if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
			changes := compareVersions(t, runner{earlier, file}, runner{later, file})
			if changes = withoutCorrected(changes, corrected); len(changes) > 0 {
				t.Errorf("changed results:\n%s\nof this scenario:\n%s", describe(changes), text)
			}
		})
	}
}

func compareVersions(t *testing.T, earlier, later runner) []change {
	was, is := earlier.run(t), later.run(t)
	if len(was.Systems) == 0 {
		t.Fatal("the earlier version cannot run the generated scenario")
	}
	changes := changesBetween(was, is, nil)
	if len(is.Systems) == 0 {
		return changes
	}
	baseline := was.Dir
	bounds := earlier.accepted(t, boundsOn(t, was, is), baseline)
	was = earlier.run(t, thresholdFlags(bounds, baseline)...)
	is = later.run(t, thresholdFlags(later.accepted(t, bounds, baseline), baseline)...)
	if len(was.verdicts) == 0 {
		t.Fatal("the earlier version evaluated no threshold")
	}
	t.Logf("compared %d thresholds", len(was.verdicts))
	return append(changes, changesBetween(was, is, bounds)...)
}

// A change is a verdict or an exit code that differs between two versions.
type change struct {
	bound          // empty for an exit code
	subject string // the system, and perhaps a fault
	was, is string
	inParts bool // a trial of the run had several parts
}

func changesBetween(was, is outcome, bounds []bound) (all []change) {
	inParts := was.hasParts() || is.hasParts()
	if was.exitCode != is.exitCode {
		all = append(all, change{was: fmt.Sprint(was.exitCode), is: fmt.Sprint(is.exitCode), inParts: inParts})
	}
	for _, b := range bounds {
		before, after := was.verdicts[b.text], is.verdicts[b.text]
		subjects := slices.Concat(slices.Collect(maps.Keys(before)), slices.Collect(maps.Keys(after)))
		slices.Sort(subjects)
		for _, subject := range slices.Compact(subjects) {
			if before[subject] != after[subject] {
				from, to := cmp.Or(before[subject], absent), cmp.Or(after[subject], absent)
				all = append(all, change{bound: b, subject: subject, was: string(from), is: string(to), inParts: inParts})
			}
		}
	}
	return all
}

// describe shows one example of each kind of change of each metric.
func describe(changes []change) string {
	var text strings.Builder
	shown := map[[3]string]bool{}
	for _, c := range changes {
		kind := [3]string{c.metric, c.was, c.is}
		switch {
		case shown[kind]:
		case c.text == "":
			fmt.Fprintf(&text, "  the exit code was %s, and is %s\n", c.was, c.is)
		default:
			fmt.Fprintf(&text, "  %s [%s] was %s, and is %s\n", c.text, c.subject, c.was, c.is)
		}
		shown[kind] = true
	}
	return text.String()
}

func TestChangesBetween(t *testing.T) {
	bounds := []bound{{metric: "a", text: "a <= 1"}, {metric: "b", text: "b <= 1"}, {metric: "c", text: "c <= 1"}}
	was := outcome{exitCode: 1, verdicts: map[string]map[string]verdict{
		"a <= 1": {"x": fail, "y": pass},
		"b <= 1": {"x": pass},
		"c <= 1": {"x": inconclusive},
	}}
	is := outcome{exitCode: 0, verdicts: map[string]map[string]verdict{
		"a <= 1": {"x": pass, "y": pass},
		"c <= 1": {"x": inconclusive},
	}}
	const want = `  the exit code was 1, and is 0
  a <= 1 [x] was FAIL, and is PASS
  b <= 1 [x] was PASS, and is absent or refused
`
	if got := describe(changesBetween(was, is, bounds)); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	if got := changesBetween(was, was, bounds); len(got) > 0 {
		t.Errorf("an outcome differs from itself: %v", got)
	}
}
