package scenario

import (
	"strings"
	"testing"
	"time"

	"nines/internal/humanize"
	"nines/testbed/support/golden"
)

const ms = time.Millisecond

// In every duration, T is the election timeout of the matrix cell.
func TestTimesInElectionTimeouts(t *testing.T) {
	const file = `
systems: [etcdraft]
nodes: 5
timing: {heartbeat: 0.2T, election: 500ms}
duration: 100 T
load: {deadline: t/5, abandon: 4T}
faults: [{at: 10T, for: 20T, fault: "constrained(follower, 0.5T)", episodes: 2, recover: 30T, rest: T}]
reported: [{source: a paper, fault: "constrained(follower, T/2)", out: {mean: 2T}}]
`
	s, err := Parse("f.yaml", []byte(file+"matrix: {timing.election: [500ms, 50ms]}"), fakeCatalog())
	if err != nil {
		t.Fatal(err)
	}
	again, err := Parse("effective.yaml", reparse(t, s), fakeCatalog())
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range []*Scenario{s, again} {
		for i, timeout := range []time.Duration{500 * ms, 50 * ms} {
			c := s.Cells()[i]
			f := c.Faults[0]
			for what, got := range map[string][2]time.Duration{
				"heartbeat": {c.Timing.Heartbeat, timeout / 5}, "duration": {c.Duration, 100 * timeout},
				"deadline": {c.Load.Deadline, timeout / 5}, "abandon": {c.Load.Abandon, 4 * timeout},
				"at": {f.At, 10 * timeout}, "for": {f.For, 20 * timeout}, "recover": {f.Recover, 30 * timeout}, "rest": {f.Rest, timeout},
				"reported": {c.Reported[0].Out.Mean, 2 * timeout},
			} {
				if got[0] != got[1] {
					t.Errorf("timeouts of %v: %s is %v, want %v", timeout, what, got[0], got[1])
				}
			}
			if got, want := f.Fault.String(), "constrained(follower, "+(timeout/2).String()+")"; got != want || len(c.ReportedOf(c.Systems[0])) != 1 {
				t.Errorf("timeouts of %v: %s, want %s, of which %d are reported", timeout, got, want, len(c.ReportedOf(c.Systems[0])))
			}
		}
	}
}

// Scenario.YAML writes a duration in T as its resolved value. If T differs between cells, it keeps the
// unit and lists the values in a comment.
func TestEffectiveTimes(t *testing.T) {
	const file = "systems: etcdraft\nfaults: [{at: 5T, for: 2T, fault: isolate(leader)}]\n"
	for matrix, want := range map[string]string{
		"":                        "for: 2s\n",
		"matrix: {nodes: [3, 5]}": "for: 2s\n",
		"matrix: {timing: [{election: 500ms}, {election: 200ms}]}": "for: 2T # 1s; 400ms\n",
	} {
		s, err := Parse("f.yaml", []byte(file+matrix), fakeCatalog())
		if err != nil {
			t.Fatal(err)
		}
		if text := string(reparse(t, s)); !strings.Contains(text, want) {
			t.Errorf("%q: nothing of %q in\n%s", matrix, want, text)
		}
	}
}

func TestElectionRanges(t *testing.T) {
	for text, want := range map[string]string{
		"150ms": "150ms", "1 S": "1s",
		"150ms..300ms": "150ms..300ms", "150ms - 300ms": "150ms..300ms", "150-300ms": "150ms..300ms", "150ms–300": "150ms..300ms",
		"0.15s … 0.3 s": "150ms..300ms", "150 ms to 300 ms": "150ms..300ms", "150MS..300MS": "150ms..300ms", "1m30s..2m": "1m30s..2m",
		"150ms..150ms": "150ms..150ms",
		"":             "", "150": "", "150..300": "", "150ms..": "", "..300ms": "", "300ms..150ms": "", "1s..soon": "", "150ms..300ms..400ms": "", "2T": "", "0s": "", "10us..20us": "",
	} {
		s, err := Parse("f.yaml", []byte("systems: single\ntiming: {heartbeat: 10ms, election: '"+text+"'}"), fakeCatalog())
		if err != nil || text == "" { // an empty election timeout counts as not given, so it is no error
			if want != "" {
				t.Errorf("%q: %v", text, err)
			}
			continue
		}
		if got := humanize.Range(s.Timing.Election, s.Timing.ElectionMax); got != want {
			t.Errorf("%q is %s, want %q", text, got, want)
		}
		reparse(t, s)
	}
}

// A published result for one range of timeouts does not apply to another.
func TestReportedOfRanges(t *testing.T) {
	const reported = "\nreported: [{source: narrow, election: 150ms..155ms}, {source: usual, election: 150ms}, {source: any}]"
	for election, want := range map[string]string{"150ms..155ms": "narrow any", "150ms..300ms": "usual any", "150ms": "usual any", "200ms": "any"} {
		s, err := Parse("f.yaml", []byte("systems: single\ntiming: {heartbeat: 10ms, election: "+election+"}"+reported), fakeCatalog())
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, r := range s.ReportedOf(s.Systems[0]) {
			got = append(got, r.Source)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %q, want %q", election, got, want)
		}
	}
}

// Errors name the range that a system supports, and T is valid only for systems that use the scenario's
// timeout.
func TestTimeoutsOfSystems(t *testing.T) {
	messages := golden.Open(t)
	cat := fakeCatalog()
	cat.Systems = append(cat.Systems, SystemEntry{
		Name: "own", Settings: []string{"ttl"},
		Notices: func(settings map[string]string) time.Duration { d, _ := time.ParseDuration(settings["ttl"]); return d },
	})
	for _, c := range []struct {
		file    string
		refused bool
	}{
		{"systems: etcdraft\ntiming: {election: 1s..2s}", false},
		{"systems: etcdraft\ntiming: {election: 1s..3s}", true},
		{"systems: single\ntiming: {election: 1s..3s}", false},
		{"systems: own\nduration: 20T", false},
		{"systems: [etcdraft, {system: own, ttl: 30s}]\nduration: 20T", true},
		{"systems: [{system: own, ttl: 30s}]\ntiming: {election: 1s..2s}", true},
		{"systems: [etcdraft, {system: own, ttl: 30s, nodes: [5]}]\nduration: 20T", false},
	} {
		_, err := Parse("f.yaml", []byte(c.file), cat)
		golden.ErrorIf(t, messages, c.file, err, c.refused)
	}
}
