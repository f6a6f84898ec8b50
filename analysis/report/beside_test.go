package report

import (
	"regexp"
	"strings"
	"testing"

	"nines/analysis/compare"
)

// Two runs with one trial for each fault are compared by their episodes, and what differs between all
// their cells is said once.
func TestOutagesBeside(t *testing.T) {
	// The outages of the third system are 1.6 times those of the first.
	run := func(system, host string) compare.Run {
		r := compare.Run{Dir: host}
		for _, s := range runs["cells"]() {
			if cell, ok := strings.CutPrefix(s.Facts.System, system+","); ok {
				s.Facts.System, s.Facts.Adapter, s.Facts.Host = "etcd,"+cell, "etcd", host
				r.Trials = append(r.Trials, compare.NewTrial(s, nil))
			}
		}
		return r
	}
	for other, want := range map[string]string{
		"etcdraft": `^Outages: neither side is surely out for longer .* A ran on one machine.* B ran in pods`,
		"paxos":    `^Outages differ beyond their intervals in \d+ of \d+ cases\. .*: out for [\d.]+ m?s in A and [\d.]+ s in B`,
	} {
		c, err := compare.Usual().Runs(run("etcdraft", "sandbox"), run(other, "kubernetes"))
		if err != nil {
			t.Fatal(err)
		}
		s := endingComparison(&c, nil)
		if got := strings.Join(s.Says, " "); !regexp.MustCompile(want).MatchString(got) || s.Tables[0].Columns[0].Name != "out, ms" {
			t.Errorf("against %s: %q above %v, want %s", other, got, s.Tables[0].Columns, want)
		}
		if got := strings.Join(c.Notes, "\n"); strings.Count(got, "hosts differ: sandbox, and kubernetes") != 1 {
			t.Errorf("notes:\n%s", got)
		}
	}
}
