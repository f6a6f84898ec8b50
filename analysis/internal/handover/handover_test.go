package handover

import (
	"testing"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
)

func believes(contender uint32, token uint64, from, to time.Duration) bench.Belief {
	return bench.Belief{Contender: contender, Token: bench.Token(token), From: from * time.Second, To: to * time.Second}
}

func fault(contender string, effect bench.FaultEffect, from, to time.Duration) []bench.FaultPart {
	return []bench.FaultPart{{Contender: contender, ContenderEffect: effect, From: from * time.Second, To: to * time.Second}}
}

type counts struct {
	Handovers, Needless int
	Overlap             number.MS
}

func countsOf(h *Holders) counts { return counts{h.Handovers, *h.Needless, h.Overlap} }

// workingWhileBelieving returns the writes of a minute, which each holder sends until it stops believing.
func workingWhileBelieving(beliefs []bench.Belief) activity {
	a := activity{lastDue: time.Minute, lastSent: map[bench.Token]time.Duration{}}
	for _, b := range beliefs {
		a.lastSent[b.Token] = b.To
	}
	return a
}

func TestHolders(t *testing.T) {
	replacedAt20 := func(until time.Duration) []bench.Belief {
		return []bench.Belief{believes(1, 5, -1, until), believes(2, 6, 20, 99)}
	}
	for name, c := range map[string]struct {
		beliefs []bench.Belief
		faults  []bench.FaultPart
		want    counts
	}{
		"no change":                   {beliefs: []bench.Belief{believes(1, 5, -1, 99)}},
		"a session is confirmed":      {beliefs: []bench.Belief{believes(1, 5, -1, 10), believes(1, 5, 12, 99)}},
		"crash":                       {replacedAt20(10), fault("c1", bench.EffectStopped, 10, 30), counts{Handovers: 1}},
		"restart before the handover": {replacedAt20(10), fault("c1", bench.EffectStopped, 10, 11), counts{Handovers: 1}},
		"imported crash":              {replacedAt20(10), fault("", bench.EffectStopped, 10, 11), counts{Handovers: 1}},
		"long pause":                  {replacedAt20(25), fault("c1", bench.EffectPaused, 10, 25), counts{Handovers: 1, Overlap: 5000}},
		"isolation had ended":         {replacedAt20(19), fault("c1", bench.EffectCutOff, 10, 19), counts{Handovers: 1, Needless: 1}},
		"fault of the servers":        {replacedAt20(19), nil, counts{Handovers: 1, Needless: 1}},
		"later crash":                 {replacedAt20(19), fault("", bench.EffectStopped, 21, 30), counts{Handovers: 1, Needless: 1}},
		"same contender, new lease":   {[]bench.Belief{believes(1, 5, -1, 10), believes(1, 9, 12, 99)}, nil, counts{Handovers: 1, Needless: 1}},
		"crash of an earlier tenure": {
			[]bench.Belief{believes(1, 5, -1, 10), believes(1, 9, 20, 30), believes(2, 12, 31, 99)},
			fault("c1", bench.EffectStopped, 10, 11), counts{Handovers: 2, Needless: 1},
		},
		"no successor":                             {[]bench.Belief{believes(1, 5, -1, 10)}, nil, counts{Handovers: 1, Needless: 1}},
		"crash without a successor":                {[]bench.Belief{believes(1, 5, -1, 10)}, fault("c1", bench.EffectStopped, 10, 11), counts{Handovers: 1}},
		"successor after the end":                  {[]bench.Belief{believes(1, 5, -1, 10), believes(2, 6, 70, 99)}, nil, counts{Handovers: 1, Needless: 1}},
		"lost while isolated, late successor":      {replacedAt20(15), fault("c1", bench.EffectCutOff, 10, 19), counts{Handovers: 1}},
		"crash between the loss and the successor": {replacedAt20(10), fault("", bench.EffectStopped, 15, 30), counts{Handovers: 1, Needless: 1}},
		"no contender":                             {},
		"elected after losing its lease":           {[]bench.Belief{believes(1, 5, -1, 99), believes(2, 4, 10, 11)}, nil, counts{Overlap: 1000}},
		"three at once count once": {
			[]bench.Belief{believes(1, 5, -1, 40), believes(2, 6, 20, 45), believes(3, 7, 30, 99)},
			append(fault("c1", bench.EffectPaused, 10, 40), fault("c2", bench.EffectPaused, 21, 45)...), counts{Handovers: 2, Overlap: 25000},
		},
		"overlap until the end": {
			[]bench.Belief{{Contender: 1, Token: 5, To: bench.Never}, believes(2, 6, 20, 99)},
			fault("c1", bench.EffectPaused, 10, 99), counts{Handovers: 1, Overlap: 40000},
		},
	} {
		r := newRecord(c.beliefs, c.faults, workingWhileBelieving(c.beliefs))
		if got := countsOf(r.In(0, time.Minute)); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
		first, second := countsOf(r.In(0, 22*time.Second)), countsOf(r.In(22*time.Second, time.Minute))
		if sum := (counts{first.Handovers + second.Handovers, first.Needless + second.Needless, first.Overlap + second.Overlap}); sum != c.want {
			t.Errorf("%s: two episodes add up to %+v, want %+v", name, sum, c.want)
		}
	}
}

func TestLossBelongsToItsOwnEpisode(t *testing.T) {
	beliefs := []bench.Belief{believes(1, 5, -1, 10), believes(2, 6, 40, 99)}
	r := newRecord(beliefs, nil, workingWhileBelieving(beliefs))
	if first, second := r.In(0, 30*time.Second), r.In(30*time.Second, time.Minute); first.Handovers != 1 || second.Handovers != 0 {
		t.Errorf("%d and %d handovers, want 1 and 0", first.Handovers, second.Handovers)
	}
}

// The holder resigns at 20 s, and nobody succeeds it.
func TestLastHolder(t *testing.T) {
	pause := []bench.Interval{{Fault: "pause(holder)", Start: 10 * time.Second, HealFrom: 19 * time.Second, End: 19 * time.Second}}
	for name, c := range map[string]struct {
		faults          []bench.Interval
		accepted, until time.Duration // the seconds of the last accepted write, and of the last one
		want            counts
	}{
		"healthy":                      {nil, 19, 29, counts{Handovers: 1, Needless: 1}},
		"shut down after its writes":   {nil, 19, 19, counts{}},
		"noticed after its pause":      {pause, 9, 29, counts{Handovers: 1}},
		"worked again after its pause": {pause, 20, 29, counts{Handovers: 1, Needless: 1}},
	} {
		in := record.Input{Facts: results.Facts{Object: bench.Election, Nodes: []string{"n1"}, Duration: 30 * time.Second}, Faults: c.faults}
		add := func(kind bench.Kind, class bench.Class, outcome bench.Outcome, second time.Duration) {
			at := second * time.Second
			s := bench.Sample{Kind: kind, Class: class, Outcome: outcome, User: 1, Due: at, Sent: at, Done: at}
			s.SetToken(5)
			in.Samples = append(in.Samples, s)
		}
		add(bench.Campaign, bench.Contender, bench.OK, 0)
		add(bench.Write, bench.Main, bench.OK, c.accepted)
		add(bench.Write, bench.Main, bench.Rejected, c.until)
		add(bench.Resign, bench.Contender, bench.OK, 20)
		if got := countsOf(Of(record.New(in)).In(0, in.Facts.Duration)); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
