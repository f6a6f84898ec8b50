package scorecard

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/scorecard"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/runner"
	"nines/internal/redact"
	"nines/results"
)

func planned(t *testing.T, c Command) ([]systemPlan, []*group) {
	t.Helper()
	c.Secrets = new(redact.Secrets)
	plans, err := c.Plans()
	if err != nil {
		t.Fatal(err)
	}
	groups, err := groupSteps(plans)
	if err != nil {
		t.Fatal(err)
	}
	return plans, groups
}

func divided(t *testing.T, plans []systemPlan, groups []*group, slice results.Slice) (*scorecard.Card, []*group) {
	t.Helper()
	c := &scorecard.Card{Slice: slice}
	for _, p := range plans {
		c.Rows = append(c.Rows, p.row())
	}
	own, err := divide(c, groups)
	if err != nil {
		t.Fatal(err)
	}
	return c, own
}

func stepNames(plans []systemPlan) (names []string) {
	for _, p := range plans {
		for _, step := range p.row().Planned {
			names = append(names, p.System+"/"+step)
		}
	}
	return names
}

func TestSlicesHaveEveryStepOnce(t *testing.T) {
	plans, groups := planned(t, Command{Systems: []string{"raft", "etcd", "paxos", "2pc", "zookeeper"}})
	together := [][]string{
		{"raft/saturate", "raft/half-load", "paxos/saturate", "paxos/half-load"},
		{"etcd/saturate", "etcd/low-rate", "etcd/regions", "zookeeper/half-load", "zookeeper/low-rate"},
		{"raft/faults", "raft/more-faults", "raft/regions"}, // a fallback to real time repeats all of them
	}
	for _, count := range []int{1, 2, 3, 4, 5, 6, 7, 20} {
		var all []string
		sliceOf := make(map[string]int)
		for index := 1; index <= count; index++ {
			_, own := divided(t, plans, groups, results.Slice{Index: index, Count: count})
			for _, step := range stepNames(restrict(plans, own)) {
				all, sliceOf[step] = append(all, step), index
			}
		}
		if want := stepNames(plans); !slices.Equal(slices.Sorted(slices.Values(all)), slices.Sorted(slices.Values(want))) {
			t.Errorf("%d slices have the steps %v, want %v", count, all, want)
		}
		for _, steps := range together {
			if slices.ContainsFunc(steps, func(step string) bool { return sliceOf[step] != sliceOf[steps[0]] }) {
				t.Errorf("%d slices separate %v: %v", count, steps, sliceOf)
			}
		}
	}
}

func TestSplitIsTheSameOnEveryMachine(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	var cards []*scorecard.Card
	for _, cpus := range []int{1, 64} {
		runtime.GOMAXPROCS(cpus)
		plans, groups := planned(t, Command{Systems: []string{"raft", "etcd", "paxos", "2pc", "3pc"}})
		c, _ := divided(t, plans, groups, results.Slice{Index: 1, Count: 3})
		cards = append(cards, c)
	}
	if !reflect.DeepEqual(cards[0], cards[1]) {
		t.Errorf("with one CPU: %+v\nwith 64: %+v", cards[0], cards[1])
	}
}

func TestSlicesOfAQuickScorecardAreBalanced(t *testing.T) {
	_, groups := planned(t, Command{Quick: true})
	var loads []time.Duration
	for _, steps := range pendingBySlice(groups, 3) {
		loads = append(loads, runner.NominalDuration(steps...))
	}
	if slices.Max(loads) > slices.Min(loads)*5/4 {
		t.Errorf("the slices take %v", loads)
	}
}

func TestSliceContinuesItsSteps(t *testing.T) {
	plans, groups := planned(t, Command{Systems: []string{"raft", "paxos"}})
	card, own := divided(t, plans, groups, results.Slice{Index: 1, Count: 1})
	r := scoreRun{dir: t.TempDir(), card: card}
	leave := func(step string, ended bool) {
		run, _, err := resultdir.CreatePlanned(filepath.Join(r.dir, step), plans[0].Runs[0].Plan.Scenario, nil, nil)
		if err == nil && ended {
			err = run.End(time.Now())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	leave("raft/faults", true)
	leave("raft/more-faults", false)
	leave("raft/saturate", true) // its rounds were interleaved with those of paxos, which has none
	leave("raft/capacity", true) // its result is not final, because a further round has begun
	leave("raft/capacity-next", false)
	card.Rows[1].Stuck = "a mutex"
	left, err := r.remaining(t.Context(), plans, own)
	if err != nil {
		t.Fatal(err)
	}
	inRealTime, err := plans[1].inRealTime()
	if err != nil {
		t.Fatal(err)
	}
	if got, want := stepNames(left), stepNames([]systemPlan{plans[0], inRealTime})[1:]; !slices.Equal(got, want) {
		t.Errorf("the steps %v remain, want %v", got, want)
	}
	if kept, _ := os.ReadDir(filepath.Join(r.dir, "raft")); fmt.Sprint(kept) != "[d faults/ d more-faults/ d replaced/]" {
		t.Errorf("%v were kept, want only the steps with faults", kept)
	}
	if !hasEnded(filepath.Join(r.dir, "raft", replacedDir, scorecard.SearchStep)) {
		t.Error("the results of the finished search are lost")
	}
	if !left[0].virtual() || left[1].virtual() {
		t.Error("only the system that was stuck must go on in real time")
	}
}

// The damaged trial may have had a violation, which another attempt would hide.
func TestStepWithADamagedTrialIsNotReplaced(t *testing.T) {
	dir := filepath.Join(t.TempDir(), scorecard.SearchStep)
	lost := results.Entry{Trial: "raft-1", System: "raft", Repeat: 1, State: results.Done}
	plans, _ := planned(t, Command{Systems: []string{"raft"}})
	if _, _, err := resultdir.Create(dir, plans[0].Runs[0].Plan.Scenario, results.Manifest{Trials: []results.Entry{lost}}); err != nil {
		t.Fatal(err)
	}
	if err := setAside(t.Context(), dir); err == nil || !strings.Contains(err.Error(), lost.Trial) {
		t.Errorf("got %v, want an error that names the trial", err)
	}
	if !resultdir.IsFile(filepath.Join(dir, results.ManifestFile)) {
		t.Error("the step was moved")
	}
}
