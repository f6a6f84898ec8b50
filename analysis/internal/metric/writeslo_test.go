package metric

import (
	"math"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/record"
)

// sloEpisode returns an injection from the given time until 10 s later. Reads were out for 9 s of it.
func sloEpisode(all analysis.Outages, start analysis.MS, writes analysis.Stretches) *Episode {
	return &Episode{
		Trial: &analysis.Summary{ByKind: []analysis.KindOut{{Kind: "read", SLO: probed()}, {Kind: "write", SLO: all}}},
		Episode: &analysis.Episode{Start: start, Until: start + 10_000, ByKind: []downtime.EpKind{
			{Kind: "read", OutSLO: analysis.Stretches{Total: 9000}},
			{Kind: "write", OutSLO: writes},
		}},
	}
}

func TestWriteSLOOutageIsCensoredOnlyWhereItDidNotEnd(t *testing.T) {
	all := probed(
		analysis.Outage{Start: 1000, Length: 2000, Lower: 1990, Upper: 2020},
		analysis.Outage{Start: 17_000, Length: 3000, Lower: 2970, Upper: 3040, Censored: true},
	)
	m := WriteSLOOutage.Metric()
	recovered := sloEpisode(all, 0, analysis.Stretches{Total: 2000})
	unrecovered := sloEpisode(all, 10_000, analysis.Stretches{Total: 3000, Censored: true})
	for name, c := range map[string]struct {
		got  Sample
		want bounded.Value
	}{
		"the first injection": {m.Episode(recovered), bounded.Value{Estimate: 2000, Lower: 1990, Upper: 2020}},
		"the last injection":  {m.Episode(unrecovered), bounded.Value{Estimate: 3000, Lower: 2970, Upper: math.Inf(1), Censored: true}},
		"the trial":           {m.Trial(recovered.Trial), bounded.Value{Estimate: 5000, Lower: 4960, Upper: math.Inf(1), Censored: true}},
	} {
		if c.got.Value != c.want || c.got.Floor != 125 {
			t.Errorf("%s: %+v, want %+v with a floor of 125", name, c.got, c.want)
		}
	}
}

// The outage ends within the trial, but the first fault alone might have caused a longer one.
func TestWriteSLOOutageIsCensoredByTheNextFault(t *testing.T) {
	e := sloEpisode(probed(analysis.Outage{Start: 6000, Length: 8000}), 0, analysis.Stretches{Total: 4000, Censored: true})
	if got, want := WriteSLOOutage.Metric().Episode(e).Value, bounded.Observed(4000, true); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestWriteSLOOutageNeedsWriteProbes(t *testing.T) {
	m := WriteSLOOutage.Metric()
	e := sloEpisode(analysis.Outages{}, 0, analysis.Stretches{})
	if episode, trial := m.Episode(e), m.Trial(e.Trial); episode.Present() || trial.Present() {
		t.Errorf("%+v in the injection and %+v in the trial, want no values", episode, trial)
	}
}

// Reads and writes alternate, so all probes together see an outage that the writes alone are too sparse for.
func TestWritesAreDownInAFullOutageThatTheirProbesMissed(t *testing.T) {
	e := sloEpisode(probed(), 1000, analysis.Stretches{})
	e.Trial.Facts.Duration = 20 * time.Second
	e.Trial.ByKind[1].Gaps = probed()
	e.Trial.Gaps = probed(analysis.Outage{Start: 1000, Length: 1500, Lower: 1400, Upper: 1600})
	e.HealFrom, e.Persists, e.Out.Total = 2500, true, 1500
	down, late := WriteDowntime.Metric().Episode(e), WriteSLOOutage.Metric().Episode(e)
	if down.Estimate != 1500 || late.Estimate != down.Estimate {
		t.Errorf("the write downtime is %+v, and the SLO outage that includes it %+v", down, late)
	}
	if !e.NeverRecovered() || e.ConditionAtHealing() != Down {
		t.Errorf("never recovered: %t, but the condition is %d", e.NeverRecovered(), e.ConditionAtHealing())
	}
}

func TestSystemIsNotJustSlowIfEveryRequestFailed(t *testing.T) {
	for succeeded, want := range []Condition{Down, Slow} {
		e := sloEpisode(probed(analysis.Outage{Start: 1000, Length: 1500}), 1000, analysis.Stretches{Total: 1500})
		e.HealFrom, e.Requests = 2500, &record.Counts{Due: 15, OK: uint64(succeeded)}
		if got := e.ConditionAtHealing(); got != want {
			t.Errorf("%d requests succeeded: the condition is %d, want %d", succeeded, got, want)
		}
	}
}
