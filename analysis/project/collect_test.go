package project

import (
	"math"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/results"
	"nines/testbed/support/golden"
)

func trial(name string, change func(*analysis.Summary)) analysis.Summary {
	s := analysis.Summary{
		Valid: true, Verdict: analysis.VerdictOK,
		Facts: results.Facts{Trial: name, System: "raft", Adapter: "raft", Nodes: []string{"n1", "n2", "n3"}, Guarantees: results.Guarantees{Replicated: true}},
		Episodes: []analysis.Episode{{
			Fault: "kill(leader)", Start: 5000, HealFrom: 7000, Evidence: "n1 was down",
			Inject: downtime.Window{SLO: analysis.Outage{Length: 1000}, Gap: analysis.Outage{Length: 1100}},
			Heal:   downtime.Window{SLO: analysis.Outage{Length: 50}, Gap: analysis.Outage{Length: 20, Censored: true}},
			OutSLO: analysis.Stretches{Count: 2, Total: 1050, Longest: 1000}, Out: analysis.Stretches{Count: 2, Total: 1120, Longest: 1100, Censored: true},
		}},
	}
	if change != nil {
		change(&s)
	}
	return s
}

func TestCollect(t *testing.T) {
	messages := golden.Open(t)
	nan := analysis.MS(math.NaN())
	systems := Collect([]Run{
		{Dir: "r1", Summaries: []analysis.Summary{
			trial("raft-1", nil),
			trial("raft-2", func(s *analysis.Summary) { s.Valid, s.Gates = false, []analysis.Gate{{Name: "finished"}} }),
			trial("raft-3", func(s *analysis.Summary) { s.Verdict = analysis.VerdictIllegal }),
			trial("raft-4", func(s *analysis.Summary) { s.Facts.Virtual = true }),
			trial("raft-5", func(s *analysis.Summary) { s.Facts.Expect = "illegal" }),
			trial("raft-6", func(s *analysis.Summary) { s.Verdict = analysis.VerdictUnknown }),
		}},
		{Dir: "r2", Summaries: []analysis.Summary{
			trial("raft-1", func(s *analysis.Summary) {
				s.Facts.System, s.Facts.Variant = "raft,for=4s", []results.Variable{{Name: "for", Value: "4s"}}
				s.Episodes[0].HealFrom = 9000
			}),
			trial("raft-2", func(s *analysis.Summary) { s.Episodes[0].NA = "no disk" }),
			trial("raft-3", func(s *analysis.Summary) { s.Episodes[0].Error = "it slipped" }),
			trial("raft-4", func(s *analysis.Summary) { s.Episodes[0].OutSLO.Total = nan }),
			trial("raft-7", func(s *analysis.Summary) { s.Episodes[0].Evidence = "" }),
			trial("raft-5", func(s *analysis.Summary) { s.Facts.Nodes = append(s.Facts.Nodes, "n4", "n5") }),
			trial("raft-6", func(s *analysis.Summary) { s.Facts.Settings = map[string]string{"prevote": "false"} }),
		}},
	}, SLOOutage)
	var names []string
	for _, s := range systems {
		names = append(names, s.Name)
	}
	if len(systems) != 4 || !systems[1].Modelled || systems[2].Nodes != 5 {
		t.Fatalf("systems: %q", names)
	}
	messages.Check(t, "systems", strings.Join(names, "\n"))
	raft := systems[0]
	want := []Episode{{Fault: "kill(leader)", Duration: 2, Outage: 1.05, Later: 0.05, Ended: ByItself}, {Fault: "kill(leader)", Duration: 4, Outage: 1.05, Later: 0.05, Ended: ByItself}}
	if len(raft.Episodes) != 2 || raft.Episodes[0] != want[0] || raft.Episodes[1] != want[1] || raft.Nodes != 3 || !raft.Quorum || raft.Modelled {
		t.Errorf("%+v", raft)
	}
	if len(raft.LeftOut) != 7 {
		t.Errorf("left out: %q", raft.LeftOut)
	}
	golden.Check(t, messages, "left out", strings.Join(raft.LeftOut, "\n"), "raft-2 raft-3 raft-4 raft-5 raft-6 raft-7 ended early slipped")
	if len(raft.NA) != 1 || raft.NA[0] != "kill(leader)" {
		t.Errorf("n/a: %v", raft.NA)
	}
	gaps := Collect([]Run{{Dir: "r1", Summaries: []analysis.Summary{trial("raft-1", nil)}}}, Gap)
	if e := gaps[0].Episodes[0]; e != (Episode{Fault: "kill(leader)", Duration: 2, Outage: 1.12, Later: 0.02, Censored: true, Ended: ByItself}) {
		t.Errorf("%+v", e)
	}
}

// A kill at 10 s causes an outage until 28 s, and another is injected at 20 s. The first outage is
// censored at 10 s, and the remaining 8 s cannot be attributed to either. The third fault, at 40 s,
// costs 2 s.
func TestOverlappingEpisodes(t *testing.T) {
	messages := golden.Open(t)
	s := trial("raft-1", func(s *analysis.Summary) {
		out := func(ms analysis.MS, censored bool) analysis.Stretches {
			return analysis.Stretches{Count: 1, Total: ms, Longest: ms, Censored: censored}
		}
		s.Episodes = []analysis.Episode{
			{Fault: "kill(leader)", Start: 10_000, HealFrom: 12_000, Inject: downtime.Window{SLO: analysis.Outage{Start: 10_000, Length: 18_000}, Gap: analysis.Outage{Start: 10_000, Length: 18_000}},
				OutSLO: out(10_000, true), Out: out(10_000, true)},
			{Fault: "kill(leader)", Start: 20_000, HealFrom: 22_000, OutSLO: out(8000, false), Out: out(8000, false), Unready: true},
			{Fault: "kill(leader)", Start: 40_000, HealFrom: 42_000, Inject: downtime.Window{SLO: analysis.Outage{Start: 40_000, Length: 2000}, Gap: analysis.Outage{Start: 40_000, Length: 2000}},
				OutSLO: out(2000, false), Out: out(2000, false)},
		}
		for i := range s.Episodes {
			s.Episodes[i].Evidence = "n1 was down"
		}
	})
	for _, which := range []Outage{SLOOutage, Gap} {
		got := Collect([]Run{{Dir: "r", Summaries: []analysis.Summary{s}}}, which)[0]
		want := []Episode{{Fault: "kill(leader)", Duration: 2, Outage: 10, Censored: true, Ended: ByHealing}, {Fault: "kill(leader)", Duration: 2, Outage: 2, Ended: ByHealing}}
		if !slices.Equal(got.Episodes, want) {
			t.Errorf("%s: %+v, want %+v", which, got.Episodes, want)
		}
		if len(got.LeftOut) != 1 {
			t.Fatalf("%s: left out: %q", which, got.LeftOut)
		}
		golden.Check(t, messages, "left out", got.LeftOut[0], "raft-1 20")
	}
}

// Killing a node while another is down may lose the quorum, which says nothing about a single kill.
// Neither does the first of two simultaneous faults.
func TestConcurrentFaults(t *testing.T) {
	messages := golden.Open(t)
	s := trial("raft-1", func(s *analysis.Summary) {
		one := s.Episodes[0]
		at := func(fault string, from, to analysis.MS) analysis.Episode {
			e := one
			e.Fault, e.Start, e.HealFrom, e.End = fault, from, to, to
			return e
		}
		spared := at("clock", 0, 90_000)
		spared.NA = "no clock"
		s.Episodes = []analysis.Episode{at("kill(n1)", 5000, 20_000), at("kill(n2)", 10_000, 12_000), spared,
			at("loss", 30_000, 31_000), at("delay", 30_000, 31_000), at("kill(n3)", 40_000, 41_000)}
	})
	got := Collect([]Run{{Dir: "r", Summaries: []analysis.Summary{s}}}, SLOOutage)[0]
	if len(got.Episodes) != 2 || got.Episodes[0].Fault != "kill(n1)" || got.Episodes[1].Fault != "kill(n3)" {
		t.Errorf("%+v", got.Episodes)
	}
	if len(got.LeftOut) != 3 {
		t.Fatalf("left out: %q", got.LeftOut)
	}
	golden.Check(t, messages, "left out", strings.Join(got.LeftOut, "\n"), "kill(n2) 10 kill(n1)")
}

func TestReadCSV(t *testing.T) {
	messages := golden.Open(t)
	got, _, err := ReadCSV("o.csv", strings.NewReader("class, outage_s\nkill(leader),1.5\n\"partition(a, b)\", 0\n"))
	if err != nil {
		t.Fatal(err)
	}
	if len(got) != 2 || got[0].Fault != "kill(leader)" || got[0].Outage != 1.5 || !math.IsNaN(got[0].Duration) || got[1].Fault != "partition(a, b)" || got[1].Outage != 0 {
		t.Errorf("%+v", got)
	}
	got, _, err = ReadCSV("o.csv", strings.NewReader("censored,duration_s,outage_s,class\ntrue,2,2,a\n,,1,a\nfalse,3,1,a\n"))
	if err != nil || len(got) != 3 || got[0] != (Episode{Fault: "a", Duration: 2, Outage: 2, Censored: true}) || got[1].Censored || got[2] != (Episode{Fault: "a", Duration: 3, Outage: 1}) {
		t.Errorf("%+v, %v", got, err)
	}
	for text, mentions := range map[string]string{
		"":                                     "",
		"class,outage_s\n":                     "",
		"class\na\n":                           "o.csv:1 outage_s",
		"class,outage_s,class\n":               "class",
		"class,outage_s\na,1\nb,x\n":           "o.csv:3 outage_s",
		"class,outage_s\na,-1\n":               "o.csv:2 outage_s",
		"class,outage_s\na,NaN\n":              "",
		"class,outage_s\na,+Inf\n":             "",
		"class,outage_s\na\n":                  "o.csv:2",
		"class,outage_s\n,1\n":                 "class",
		"class,outage_s\n\"a,1\n":              "o.csv:2:1",
		"class,outage_s,duration_s\na,1,0\n":   "duration_s",
		"class,outage_s,censored\na,1,maybe\n": "censored",
	} {
		_, _, err := ReadCSV("o.csv", strings.NewReader(text))
		golden.Error(t, messages, text, err, mentions)
	}
}

// ReadCSV accepts the variants of CSV that common tools write.
func TestFormsOfOutages(t *testing.T) {
	for _, text := range []string{
		"class,outage_s\nkill(leader),2.5\nkill(leader),3\n",
		"class,outage_ms\nkill(leader),2500\nkill(leader),3000\n",
		"Class;Outage_s;remark\nkill(leader);2,5;at night\nkill(leader);3;\n;;\n",
		"Last winter,\n\nclass,outage_s\nkill(leader),2.5\n,\nkill(leader),3\n",
	} {
		got, _, err := ReadCSV("o", strings.NewReader(text))
		if err != nil || len(got) != 2 || got[0].Outage != 2.5 || got[1].Outage != 3 || got[0].Fault != "kill(leader)" {
			t.Errorf("%q: %+v, %v", text, got, err)
		}
	}
}

// Extra rows and columns produce notes, and are not read as outages.
func TestNotesOnOutages(t *testing.T) {
	messages := golden.Open(t)
	for text, values := range map[string]string{
		"class,outage_s\nkill(leader),2.5\nTotal,2.5\n":                   "o:3 Total",
		"class;outage_s\nkill(leader);2,5\n;\nAverage:;2,5\n":             "o:4 Average",
		"class,remark,outage_s,who\nkill(leader),\"at\nnight\",2.5,ann\n": "remark who",
		"class,outage_ms\nkill(leader),2.5\n":                             "2.5 outage_s",
		"class,outage_ms\nkill(leader),2500\n":                            "",
	} {
		got, notes, err := ReadCSV("o", strings.NewReader(text))
		if err != nil || len(got) != 1 || (len(notes) > 0) != (values != "") {
			t.Errorf("%q: %+v, %q, %v", text, got, notes, err)
		}
		golden.Check(t, messages, text, strings.Join(notes, "\n"), values)
	}
	_, _, err := ReadCSV("o", strings.NewReader("class,outage_s\n"+strings.Repeat("a,1\n", maxOutages+1)))
	golden.Error(t, messages, "too many", err, "100000")
}

// classesOverlap reports whether the pattern of one class matches the fault that another is named after.
func classesOverlap(table Table) bool {
	classes, _ := table.Classes(1)
	return slices.ContainsFunc(classes, func(a Class) bool {
		return slices.ContainsFunc(classes, func(b Class) bool { return a.Name != b.Name && a.Matches(b.Name) })
	})
}

func FuzzReadCSV(f *testing.F) {
	f.Add("class,outage_s\nkill(leader),1.5\n")
	f.Add("censored,duration_s,outage_s,class\ntrue,2,2,a\n,,1,a\n")
	f.Fuzz(func(t *testing.T, text string) {
		episodes, _, err := ReadCSV("f", strings.NewReader(text))
		if err != nil {
			if !strings.HasPrefix(err.Error(), "f:") {
				t.Fatalf("the error does not name the file: %v", err)
			}
			return
		}
		s := System{Name: "f", Episodes: episodes}
		var table Table
		for _, fault := range s.faults() {
			table.Entries = append(table.Entries, Entry{Name: fault, Rate: Range{1, 1, 1}, Faults: []string{fault}})
		}
		p, err := Project(s, table, Options{SLO: 0.9, Years: 1, Seed: 1})
		if err != nil {
			if classesOverlap(table) {
				return
			}
			t.Fatal(err)
		}
		if e := float64(p.Mid.Expected); !(e >= 0) || math.IsInf(e, 0) {
			t.Fatalf("%q: E = %v", text, e)
		}
	})
}

// A fault injected before the system had recovered is excluded.
func TestDependentEpisodesAreExcluded(t *testing.T) {
	messages := golden.Open(t)
	s := trial("raft-1", func(s *analysis.Summary) {
		second := s.Episodes[0]
		second.Start, second.HealFrom = 25_000, 27_000
		s.Episodes = append(s.Episodes, second)
		s.Gates = []analysis.Gate{{Name: analysis.HealthGate(1), Pass: true, Warn: true, Saw: "90 of 100 operations good"}}
	})
	got := Collect([]Run{{Dir: "r", Summaries: []analysis.Summary{s}}}, SLOOutage)[0]
	if len(got.Episodes) != 1 || len(got.LeftOut) != 1 {
		t.Fatalf("%d episodes; left out: %q", len(got.Episodes), got.LeftOut)
	}
	golden.Check(t, messages, "left out", got.LeftOut[0], "25 90 100")
}

// Writes fail for 4 s while every node serves reads. That counts as downtime.
func TestWritesAreDown(t *testing.T) {
	gap := func(ms analysis.MS) analysis.Stretches { return analysis.Stretches{Count: 1, Total: ms, Longest: ms} }
	s := trial("raft-1", func(s *analysis.Summary) {
		s.Facts.Deadline = 100_000_000
		e := &s.Episodes[0]
		e.HealFrom = 25_000
		e.Inject, e.Heal, e.Out, e.OutSLO = downtime.Window{}, downtime.Window{}, analysis.Stretches{}, analysis.Stretches{}
		e.OutWrites = gap(4000)
		e.ByKind = []downtime.EpKind{{Kind: "read"}, {Kind: "write", Inject: downtime.Window{SLO: analysis.Outage{Start: 5000, Length: 4000}}, OutSLO: gap(4000)}}
	})
	systems := Collect([]Run{{Dir: "r", Summaries: []analysis.Summary{s}}}, SLOOutage)
	e := yearly("kill(leader)", 3)
	e.Repair = Constant(600)
	p := year(t, systems[0], e)
	near(t, "E", p.Mid.Expected, 12, overlapTolerance)
	if p.Of != Writes || len(p.Kinds) != 2 || p.Kinds[0].Expected != 0 {
		t.Errorf("it is of %q: %+v", p.Of, p.Kinds)
	}
}
