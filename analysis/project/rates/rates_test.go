package rates

import (
	"math"
	"strings"
	"testing"

	"nines/analysis/project"
	"nines/chaos"
	"nines/testbed/support/golden"
)

func parse(t *testing.T, text string) project.Table {
	t.Helper()
	table, err := Parse("rates.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return table
}

func TestParse(t *testing.T) {
	table := parse(t, `
kill(leader): {per_year: 4}
crash:
  per_node: {low: 0.5, mid: 2, high: 5}
  leader: kill(leader)
  follower: [kill(follower), "kill(n*)"]
  node_down: true
  repair: {lognormal: {median: 3m, p95: 24m}}
  source: some
    where
  assumption: guessed
slow: {per_node: 1, faults: "slow-sync(*)", repair: 1h30m}
exp: {per_year: 1, repair: {exponential: {mean: 90s}}}
mean: {per_year: 1, repair: {lognormal: {mean: 100s, p95: 250s}}}
seen: {per_year: 1, repair: {empirical: [1s, 2s, 6s]}}
const: {per_year: 0, repair: {constant: 5m}}
`)
	if table.Name != "rates.yaml" || len(table.Entries) != 7 {
		t.Fatalf("%+v", table)
	}
	kill, crash := table.Entries[0], table.Entries[1]
	if kill.Name != "kill(leader)" || kill.Rate != (project.Range{Low: 4, Mid: 4, High: 4}) || kill.PerNode || len(kill.Faults) != 1 || kill.Faults[0] != "kill(leader)" || kill.Repair != nil {
		t.Errorf("%+v", kill)
	}
	if crash.Rate != (project.Range{Low: 0.5, Mid: 2, High: 5}) || !crash.PerNode || !crash.NodeDown || crash.Source != "some where" || crash.Assumption != "guessed" ||
		strings.Join(crash.Leader, ";") != "kill(leader)" || strings.Join(crash.Follower, ";") != "kill(follower);kill(n*)" || len(crash.Faults) != 0 {
		t.Errorf("%+v", crash)
	}
	for i, want := range map[int]float64{1: 180 * math.Exp(math.Pow(math.Log(8)/1.6448536269514722, 2)/2), 2: 5400, 3: 90, 4: 100, 5: 3, 6: 300} {
		if got := table.Entries[i].Repair.Mean(); math.Abs(got-want) > 1e-9*want {
			t.Errorf("%s: mean repair %v, want %v", table.Entries[i].Name, got, want)
		}
	}
}

func TestRefused(t *testing.T) {
	messages := golden.Open(t)
	for _, text := range []string{
		"",
		"# nothing",
		"{}",
		"a: [",
		"a:\n\tper_year: 1",
		"- a",
		"a: often",
		"a: 2 million a year",
		"a: 2 per rack per year",
		"a: 2% a year",
		"a: 1.5 crashes in 2 years",
		"a: 6 crashes on 5 nodes in 2 years",
		"a: {per_node: 3 in 2 cluster-years}",
		"a: {per_year: {low: 1, mid: 2 per node, high: 3}}",
		"a: {per_year: 1, repair: 5}",
		"a: {per_year: 1, repair: 1 month}",
		"a: {per_year: 1, repair: 366d}",
		"a: {}",
		"a: {per_year: 1, per_node: 2}",
		"a: {per_yaer: 1}",
		"a: {per_year: x}",
		"a: {per_year: .nan}",
		"a: 3 crashes in 0 years",
		"a: 9999999999 faults in 1 day",
		"a: {per_year: 3 crashes}",
		"a: {per_year: 1, planned: soon}",
		"a: {per_year: -1}",
		"a: {per_year: 1e300}",
		"a: {per_year: {low: 1, mid: 2}}",
		"a: {per_year: {low: 3, mid: 2, high: 4}}",
		"a: {per_year: {low: 1, mid: 2, hgih: 4}}",
		"a: {per_year: [1]}",
		"a: {per_year: 1}\na: {per_year: 2}",
		"a: {per_node: 1, leader: kill(leader)}",
		"a: {per_node: 1, leader: x, follower: y, faults: z}",
		"a: {per_year: 1, faults: []}",
		"a: {per_node: 1, node_down: true}",
		"a: {per_year: 1, node_down: true, repair: 1s}",
		"a: {per_year: 1, node_down: perhaps}",
		"a: {per_year: 1, repair: soon}",
		"a: {per_year: 1, repair: -5s}",
		"a: {per_year: 1, repair: {expnential: {mean: 1s}}}",
		"a: {per_year: 1, repair: {}}",
		"a: {per_year: 1, repair: {constant: 1s, empirical: [1s]}}",
		"a: {per_year: 1, repair: {exponential: {}}}",
		"a: {per_year: 1, repair: {lognormal: {median: 1s}}}",
		"a: {per_year: 1, repair: {lognormal: {median: 2s, p95: 1s}}}",
		"a: {per_year: 1, repair: {lognormal: {mean: 1s, p95: 9s}}}",
		"a: {per_year: 1, repair: {empirical: []}}",
		"a: {per_year: 1, repair: {empirical: [1s, x]}}",
		"a: {per_year: 1, source: [x]}",
	} {
		_, err := Parse("rates.yaml", []byte(text))
		golden.Error(t, messages, text, err, "rates.yaml")
	}
	_, err := Parse("r", []byte("a: {per_year: x}\nb: {per_year: -1}"))
	if n := strings.Count(err.Error(), "\n") + 1; n != 2 {
		t.Errorf("of two errors, %d are told: %v", n, err)
	}
}

// The built-in table parses, each class has a source, and every fault that it names can be injected.
func TestBuiltin(t *testing.T) {
	table, err := Builtin()
	if err != nil {
		t.Fatal(err)
	}
	if len(table.Entries) < 5 {
		t.Errorf("only %d classes", len(table.Entries))
	}
	amounts := map[string]string{"slow-sync": "20ms", "loss": "50%"}
	for _, e := range table.Entries {
		if e.Source == "" || e.Assumption == "" || e.Repair == nil || !(e.Rate.Low > 0) {
			t.Errorf("%s: source %q, assumption %q, repair %v, rate %v", e.Name, e.Source, e.Assumption, e.Repair, e.Rate)
		}
		for _, list := range [][]string{e.Faults, e.Leader, e.Follower} {
			for _, name := range list {
				kind, _, _ := strings.Cut(name, "(")
				text := strings.ReplaceAll(name, "*", amounts[kind])
				f, err := chaos.Parse(text)
				if err != nil {
					t.Errorf("%s: %s: %v", e.Name, name, err)
				} else if f.String() != text {
					t.Errorf("%s: %s is written %s in results", e.Name, text, f)
				}
			}
		}
	}
	classes, err := table.Classes(3)
	if err != nil {
		t.Fatal(err)
	}
	// With 0.56 crashes per node per year on 3 nodes, 0.56 per year hit the leader and 1.12 hit a
	// follower.
	if c := classes[0]; c.Rate.Low != 0.56 || !c.Matches("kill(leader)") || c.Matches("kill(follower)") {
		t.Errorf("%+v", c)
	}
	if c := classes[1]; math.Abs(c.Rate.Low-1.12) > 1e-12 {
		t.Errorf("%+v", c)
	}
}

func FuzzParse(f *testing.F) {
	f.Add(string(BuiltinText()))
	f.Add("kill(leader): {per_year: 4}")
	f.Add("a: 2 a month\nb: {per_year: 6 crashes in 10 node-years, repair: 1 h 5 min}")
	f.Add("a: &x {per_year: 1, repair: {empirical: [1s]}}\nb: *x")
	f.Add("a: {per_node: {low: 1, mid: 2, high: 3}, leader: x, follower: [y]}")
	f.Fuzz(func(t *testing.T, text string) {
		table, err := Parse("f", []byte(text))
		if err != nil {
			return
		}
		if len(table.Entries) == 0 {
			t.Fatal("a table of nothing")
		}
		for _, e := range table.Entries {
			if !(e.Rate.Low >= 0 && e.Rate.Low <= e.Rate.Mid && e.Rate.Mid <= e.Rate.High) || math.IsInf(e.Rate.High, 0) {
				t.Fatalf("%s: rate %v", e.Name, e.Rate)
			}
			if e.Repair == nil {
				continue
			}
			if _, _, square := e.Repair.Above(0); !(e.Repair.Mean() > 0 && !math.IsInf(square, 0)) {
				t.Fatalf("%s: repair %v of mean %v, square %v", e.Name, e.Repair, e.Repair.Mean(), square)
			}
		}
		if _, err := table.Classes(3); err != nil {
			t.Fatal(err)
		}
	})
}

// The faults injected into real servers match the same classes as the corresponding faults of in-process
// nodes.
func TestBuiltinRatesServers(t *testing.T) {
	messages := golden.Open(t)
	table, err := Builtin()
	if err != nil {
		t.Fatal(err)
	}
	classes, err := table.Classes(3)
	if err != nil {
		t.Fatal(err)
	}
	for _, fault := range []string{"crash(leader)", "crash(follower)", "stop(leader)", "stop(follower)"} {
		var got []string
		for _, c := range classes {
			if c.Matches(fault) {
				got = append(got, c.Name)
			}
		}
		if len(got) != 1 {
			t.Errorf("%s matches the classes %q, want one", fault, got)
		}
		messages.Check(t, fault, strings.Join(got, "\n"))
	}
}

// An observed count becomes a rate with its exact interval: 3 in 2 years is 1.5 per year, from 0.619/2
// to 8.767/2 by Garwood's table.
func TestSeen(t *testing.T) {
	table := parse(t, `
kill(leader): 3 crashes in 2 years
a: {per_year: 3 in 24 months}
b: {per_node: 3 slow disks in 2 node-years, faults: x}
none: 0 crashes in 5 years
`)
	for i, e := range table.Entries[:3] {
		if r := e.Rate; math.Abs(r.Low-0.3094) > 1e-3 || math.Abs(r.Mid-1.5) > 1e-12 || math.Abs(r.High-4.3836) > 1e-3 || e.PerNode != (i == 2) {
			t.Errorf("%s: %+v", e.Name, e)
		}
	}
	if e := table.Entries[0]; len(e.Faults) != 1 || e.Faults[0] != "kill(leader)" {
		t.Errorf("%+v", e)
	}
	if r := table.Entries[3].Rate; r.Low != 0 || r.Mid != 0 || math.Abs(r.High-3.689/5) > 1e-3 {
		t.Errorf("none in 5 years: %+v", r)
	}
}

// A repair time that is missing from the user's table is taken from the built-in one.
func TestWithRepairs(t *testing.T) {
	messages := golden.Open(t)
	table, err := WithRepairs(parse(t, "kill(leader): {per_year: 4}\nslow: {per_year: 1, faults: \"slow-sync(leader, 20ms)\"}\nown: {per_year: 1, faults: kill(leader), repair: 5s}\nz: {per_year: 1}"))
	if err != nil {
		t.Fatal(err)
	}
	known, err := Builtin()
	if err != nil {
		t.Fatal(err)
	}
	if e := table.Entries[0]; e.Repair != known.Entries[0].Repair || !strings.Contains(e.Assumption, known.Entries[0].Name) {
		t.Errorf("%+v", e)
	}
	messages.Check(t, "assumption", table.Entries[0].Assumption)
	if e := table.Entries[1]; e.Repair == nil || e.Repair.Mean() < 7200 {
		t.Errorf("%+v", e)
	}
	if table.Entries[2].Repair.Mean() != 5 || table.Entries[3].Repair != nil {
		t.Errorf("%+v", table.Entries[2:])
	}
}

func TestFrequencySpellings(t *testing.T) {
	for text, want := range map[string]float64{ // faults per year in a cluster of 5 nodes
		"4": 4, "0.5": 0.5, "2 a month": 24, "2/month": 24, "2 crashes per Month": 24, "3 times a week": 3 * 365.0 / 7, "once a quarter": 4,
		"twice a year": 2, "monthly": 12, "every 2 years": 0.5, "1 crash every 6 months": 2, "3 in a year": 3, "3 node crashes in 2 years": 1.5,
		"{per_year: 2 a day}": 730, "{per_year: {low: 1, mid: 1 a month, high: weekly}}": 12, "{per_year: 3 in 2 cluster-years}": 1.5,
		"6 crashes in 10 node-years": 3, "{per_year: 6 crashes in 10 node-years}": 3, "{per_node: 6 crashes in 10 node-years}": 3,
		"6 in 120 server months": 3, "6 crashes per node in 10 years": 3, "2 per node per year": 10, "2/node/year": 10, "2 per node-year": 10,
		"2 a year per node": 10, "{per_node: 1 a month}": 60,
	} {
		classes, err := parse(t, "a: "+text).Classes(5)
		if err != nil || math.Abs(classes[0].Rate.Mid-want) > 1e-9 {
			t.Errorf("%s: %+v, %v, want %v faults per year", text, classes, err, want)
		}
	}
}

// A repair time may be written in words, and as nines prints it.
func TestDurationSpellings(t *testing.T) {
	spellings := map[string]float64{"5min": 300, "1d": 86400, "1d12h": 129600, "2 days": 172800, "1 hour 30 minutes": 5400, "45 secs": 45, "1 week": 604800}
	for _, s := range []float64{2e-6, 0.25, 42, 300, 9000, 3 * 86400} {
		spellings[project.Duration(s)] = s
	}
	for text, want := range spellings {
		if got := parse(t, "a: {per_year: 1, repair: "+text+"}").Entries[0].Repair.Mean(); math.Abs(got-want) > 1e-9*want {
			t.Errorf("%s: %v s, want %v s", text, got, want)
		}
	}
}
