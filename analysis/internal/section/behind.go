package section

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/redundancy"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results/measure/faultexpr"
)

const (
	neverCaughtUpLabel = "A replica never caught up"
	stillBehindLabel   = "A replica was still behind"
)

// A laggingReplica is a replica that stayed out of sync after one injection.
type laggingReplica struct {
	trial   *analysis.Summary
	episode *analysis.Episode
	redundancy.Replica
}

// laggingReplicas returns those of some trials, the longest first. If never is not set, it returns those that may only have
// needed more time, and had at least as much as the system needs to recover from an outage.
func laggingReplicas(trials []*analysis.Summary, never bool) (all []laggingReplica) {
	for _, t := range trials {
		for i := range t.Episodes {
			e := &t.Episodes[i]
			if e.Redundancy == nil {
				continue
			}
			for _, r := range e.Redundancy.Replicas {
				if b := r.Behind; b != nil && b.Never == never && (never || view.OutlastsElection(t, b.To-max(b.From, e.HealFrom))) {
					all = append(all, laggingReplica{t, e, r})
				}
			}
		}
	}
	slices.SortStableFunc(all, func(a, b laggingReplica) int {
		return cmp.Compare(b.Behind.To-b.Behind.From, a.Behind.To-a.Behind.From)
	})
	return all
}

// describe says how far the replica was behind and for how long, and what happened next.
func (l laggingReplica) describe() string {
	b, fault := l.Behind, faultexpr.ShortName(l.episode.Fault)
	loadEnded := b.To >= analysis.MS(l.trial.Facts.Duration.Seconds()*1000)
	until := "the next fault began"
	switch {
	case b.Healed != "":
		until = faultexpr.ShortName(b.Healed) + " was healed"
	case loadEnded:
		until = "the load ended"
	}
	text := l.Node + " was still out of sync when " + until
	if b.Lag > 0 {
		text = fmt.Sprintf("%s was %s behind when %s", l.Node, millis(b.Lag), until)
	}
	switch {
	case l.episode.HealFrom < b.To:
		text += fmt.Sprintf(", %s after %s was healed", millis(b.To-l.episode.HealFrom), fault)
	case b.From < b.To:
		text += fmt.Sprintf(", %s after it fell behind under %s", millis(b.To-b.From), fault)
	}
	text += "."
	if b.Transfers > 0 {
		text += " It went through " + humanize.Count(b.Transfers, "state transfer") + " in that time."
	}
	switch caughtUp := !math.IsNaN(float64(b.CaughtUp)); {
	case caughtUp && loadEnded:
		text += fmt.Sprintf(" Without load, it caught up in %s.", millis(b.CaughtUp-b.To))
	case caughtUp:
		text += fmt.Sprintf(" It caught up %s later.", millis(b.CaughtUp-b.To))
	case b.Idle > 0:
		text += fmt.Sprintf(" It did not catch up in %s without load either.", millis(b.Idle))
	}
	return text
}

// replicasBehind has a message for each system with a replica that never caught up, or else with one that was slow to.
func replicasBehind(run *view.Run) (messages []Message) {
	for _, s := range byBase(run) {
		if m, ok := behindMessage(s, true); ok {
			messages = append(messages, m)
		} else if m, ok := behindMessage(s, false); ok {
			messages = append(messages, m)
		}
	}
	return messages
}

func behindMessage(s *view.System, never bool) (m Message, ok bool) {
	all := laggingReplicas(s.Trials, never)
	if len(all) == 0 {
		return m, false
	}
	var trials []*analysis.Summary
	var others []string
	for _, l := range all {
		trials = appendNew(trials, l.trial)
		if l.episode == all[0].episode && l.Node != all[0].Node {
			others = append(others, l.Node)
		}
	}
	m = Message{Severity: view.Warning, Label: stillBehindLabel, Text: inTrials(trials, s) + ", " + all[0].describe()}
	if never {
		m.Label = neverCaughtUpLabel
	}
	if len(others) > 0 {
		m.Text += " " + humanize.All(others) + " had not caught up either."
	}
	return m, true
}

// reportedBehind reports whether [replicasBehind] has a reason to name a node of a trial.
func reportedBehind(t *analysis.Summary, node string) bool {
	trial := []*analysis.Summary{t}
	return slices.ContainsFunc(append(laggingReplicas(trial, true), laggingReplicas(trial, false)...), func(l laggingReplica) bool { return l.Node == node })
}
