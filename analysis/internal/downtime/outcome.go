package downtime

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/internal/humanize"
	"nines/results/measure/faultrecord"
)

// An Ending classifies how a service came through a fault.
type Ending string

// The endings, from best to worst.
const (
	Unharmed      Ending = "unharmed"              // there was no outage, and requests were served as before
	Degraded      Ending = "degraded"              // there was no outage, but requests were late or failed
	OnHealing     Ending = "out on healing"        // the first outage started at or after healing
	Recovered     Ending = "recovered"             // the service recovered before the fault was healed
	OnAndOff      Ending = "on and off"            // like Recovered, but with several outages and mostly available
	UntilHealed   Ending = "out until healed"      // down until healing, plus at most an election
	BeyondHealing Ending = "out after healing too" // still down more than an election after healing
	Livelock      Ending = "livelock"              // down until healing or longer, with repeated leader changes
)

// An Outcome summarizes an episode. It reflects the worst of reads, writes and all probes together.
type Outcome struct {
	Ending Ending `json:"ending"` // empty if there were no probes
	// After is the time until the service was back for good. It is measured from injection or, if the
	// service was down at or after healing, from healing. It is a lower bound if Censored is set.
	After    number.MS `json:"after_ms"`
	Censored bool      `json:"censored,omitempty"`
	// Timeouts is After in units of the system's election timeout.
	Timeouts number.MS `json:"election_timeouts"`
	// Changes is the number of terms that got a leader, or nil if there are no leader events. A leader that wins again
	// counts, as a re-election.
	Changes *int `json:"leader_changes"`
	// NewLeaders is the part of Changes in which another node took over.
	NewLeaders *int `json:"new_leaders,omitempty"`
}

// String describes the outcome for a table. T is the election timeout.
func (o Outcome) String() string {
	text := string(o.Ending)
	switch long := o.long(); o.Ending {
	case "", Unharmed, Degraded, Livelock:
	case UntilHealed:
		if o.Censored { // healing was not observed
			text = "out to the end"
		}
	case Recovered:
		text += " after " + long
	case OnHealing: // the outage started at healing, or somewhat later
		if text += ", back after " + long; o.Censored {
			text = "out after healing, to the end"
		}
	case BeyondHealing:
		text += ", " + long
	default:
		text += " for " + long
	}
	if o.Changes != nil && *o.Changes > 0 {
		text += " (" + o.elections() + ")"
	}
	return text
}

// elections describes the Changes, of which there must be some.
func (o Outcome) elections() string {
	if o.NewLeaders == nil {
		return humanize.Count(*o.Changes, "election")
	}
	var counts []string
	if *o.NewLeaders > 0 {
		counts = append(counts, humanize.Count(*o.NewLeaders, "new leader"))
	}
	if again := *o.Changes - *o.NewLeaders; again > 0 {
		counts = append(counts, humanize.Count(again, "re-election"))
	}
	return strings.Join(counts, ", ")
}

// long formats the recovery time, in election timeouts if the election timeout is known.
func (o Outcome) long() string {
	text := took(o.After)
	if o.Timeouts > 0 {
		text = timeouts(o.Timeouts)
	}
	if o.Censored {
		text = "over " + text
	}
	return text
}

func timeouts(n number.MS) string {
	if n < 10 {
		return fmt.Sprintf("%.1f T", float64(n))
	}
	return fmt.Sprintf("%.0f T", float64(n))
}

// took formats a duration in seconds or milliseconds.
func took(m number.MS) string {
	if m < 1000 {
		return fmt.Sprintf("%.0f ms", float64(m))
	}
	return fmt.Sprintf("%.3g s", float64(m)/1000)
}

const (
	recoveryTimeouts    = 3               // election timeouts that recovery may take after healing
	defaultRecoveryTime = number.MS(3000) // time that recovery may take if the election timeout is unknown
	livelockLeaders     = 3               // consecutive leaders that count as a livelock
	intermittentOutages = 3               // outages that count as "on and off"
)

// RecoveryTime returns for how long after healing an election explains an outage.
func RecoveryTime(electionTimeout time.Duration) number.MS {
	if electionTimeout == 0 {
		return defaultRecoveryTime
	}
	return recoveryTimeouts * number.Millis(electionTimeout)
}

// outcome classifies how the service came through a fault.
func (t *trial) outcome(f record.Span, p Probes) Outcome {
	out := Outcome{After: number.NaN(), Timeouts: number.NaN()}
	out.Changes = t.LeaderChanges(f.Start, f.Limit)
	out.NewLeaders = t.NewLeaders(f.Start, f.Limit)
	parts, slack, measured := worstParts(f, p.cluster, p.reads, p.writes)
	if !measured {
		return out
	}
	from, healed := number.Millis(f.Start), number.Millis(min(f.HealFrom, f.Limit)) // healing after the limit is not observed
	var before Stretches
	var last Outage    // the last outage that started before healing
	var back number.MS // the end of the last outage
	for _, o := range parts {
		if !o.since(healed, slack) {
			before.add(o)
			last = o
		}
		back, out.Censored = o.Start+o.Length, o.Censored
	}
	election := number.Millis(t.Facts.Election)
	soon := RecoveryTime(t.Facts.Election)
	// An election after healing may be cut short by the end of the episode, but a longer outage undoes an earlier recovery.
	relapsed := out.Censored && parts[len(parts)-1].Length > soon
	switch end := last.Start + last.Length; {
	case len(parts) == 0:
		out.Ending, out.After = Unharmed, 0
		if t.degraded(f) {
			out.Ending = Degraded
		}
		return out
	case before.Count == 0:
		out.Ending, out.After = OnHealing, back-healed
	case end < healed && !relapsed:
		out.Ending, out.After, out.Censored = Recovered, end-from, false
		if before.Count >= intermittentOutages && before.Total < out.After/2 {
			out.Ending = OnAndOff
		}
	default:
		out.Ending, out.After = UntilHealed, back-healed
		if out.After > soon {
			out.Ending = BeyondHealing
		}
		if t.leadersKeptChanging(last, healed) {
			out.Ending = Livelock
		}
	}
	if election > 0 && !faultrecord.HitsHolder(&f.Interval) { // a new holder waits for the lease, not for an election
		out.Timeouts = out.After / election
	}
	return out
}

// worstParts returns an episode's outages for the stream with the most downtime. They may appear to
// start up to slack too early.
func worstParts(f record.Span, services ...[]outages) (worst []Outage, slack number.MS, measured bool) {
	for _, owners := range services {
		for _, o := range owners {
			if !o.gaps.Measured {
				continue
			}
			parts, _ := o.gaps.during(f, number.Millis(o.gapSlack))
			if !measured || Sum(parts).Total > Sum(worst).Total {
				worst, slack, measured = parts, number.Millis(o.gapSlack), true
			}
		}
	}
	return worst, slack, measured
}

// leadersKeptChanging reports whether one shard's leader changed repeatedly during an outage, including in its
// second half before healing.
func (t *trial) leadersKeptChanging(o Outage, healed number.MS) bool {
	half := (o.Start + healed) / 2
	return slices.ContainsFunc(t.Leaders, func(l *record.Leadership) bool {
		since := func(from number.MS) int {
			return record.CountBetween(l.Changes(), number.Duration(from), number.Duration(healed))
		}
		return since(o.Start) >= livelockLeaders && since(half) > 0
	})
}
