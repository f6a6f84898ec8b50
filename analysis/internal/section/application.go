package section

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/bench"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/faultexpr"
)

// application says what went through the user's application, and so whose results the checks are.
func application(run *view.Run) []Message {
	m := Message{Label: "Application", Text: "the load went through it, and the probes directly to the database. Lost writes and consistency are checked "}
	switch {
	case !run.AnyKind(results.TrialKind.HasApplication):
		return nil
	case run.Any(func(f *results.Facts) bool { return f.Application != nil && !f.Application.Keyed }):
		m.Text += "only for the database, because the application's requests carry no key and value."
	default:
		m.Text += "through both, against the database's guarantees."
	}
	return []Message{m}
}

// customersDowntime is the downtime by which faults are ranked: that of the user's application, if there is one.
func customersDowntime(run *view.Run) metric.Metric {
	if run.EveryKind(results.TrialKind.HasApplication) {
		return metric.ApplicationDowntime.Metric()
	}
	return run.DowntimeMetric().Metric()
}

// applicationsLeftDown reports the first injection of each system after which only the application stayed down.
func applicationsLeftDown(run *view.Run) (all []Message) {
	for _, s := range byBase(run) {
		var first Message
		var trials []*analysis.Summary
		for _, t := range s.Trials {
			for _, e := range metric.EpisodesOf(t) {
				if m, ok := applicationLeftDown(&e); ok {
					if trials = appendNew(trials, t); first.Text == "" {
						first = m
					}
				}
			}
		}
		if len(trials) > 0 {
			first.Text = inTrials(trials, s) + ", " + first.Text
			all = append(all, first)
		}
	}
	return all
}

// applicationLeftDown describes an application that was down beside a working database, until the episode ended or
// the fault was healed. An active fault on the application explains that, and so may one that the database survived.
func applicationLeftDown(e *metric.Episode) (m Message, ok bool) {
	own, writes := e.Trial.Application, metric.WriteProbes.In(e.Trial)
	if own == nil || e.OutApplication == nil || !writes.Measured {
		return m, false
	}
	fault := faultexpr.ShortName(e.Fault)
	until, when := e.Until, endOfEpisode(e.Trial, e.Episode)
	if !e.OutApplication.Censored {
		until, when = min(e.Healed(), e.Until), "the fault was healed"
	}
	last := downtime.LastIn(own, e.Start, until)
	if !e.OutApplication.Censored && (!e.Persists || last.Start+last.Length < until) {
		return m, false
	}
	m = Message{Severity: view.Warning, Label: "The database recovered, and the application did not"}
	ofDatabase := downtime.LastIn(writes, e.Start, until)
	since, event := ofDatabase.Start+ofDatabase.Length, "the database accepted writes again after "+fault
	if ofDatabase.Length == 0 {
		m.Label = "The database stayed up, and the application did not"
	}
	if ofDatabase.Length == 0 || len(e.Instances) > 0 && e.Healed() > since {
		since, event = e.Healed(), fault+" was healed"
	}
	m.Text = fmt.Sprintf("the application was still down when %s, %s after %s.", when, millis(until-since), event)
	return m, until-max(since, last.Start) > own.Threshold+writes.Resolution
}

// instancesExited reports the instances that exited by themselves, in the first such trial of each system.
func instancesExited(run *view.Run) (all []Message) {
	exited := func(e bench.Event) bool { return e.Kind == bench.EventFailed }
	for _, s := range byBase(run) {
		trials := slices.DeleteFunc(slices.Clone(s.Trials), func(t *analysis.Summary) bool {
			return t.Facts.Application == nil || !slices.ContainsFunc(t.Facts.Application.Events, exited)
		})
		if len(trials) == 0 {
			continue
		}
		exits := slices.DeleteFunc(slices.Clone(trials[0].Facts.Application.Events), func(e bench.Event) bool { return !exited(e) })
		var names, when []string
		for _, e := range exits {
			if !slices.Contains(names, e.Node) {
				names, when = append(names, e.Node), append(when, e.Node+" at "+duration(e.At))
			}
		}
		cause, _, _ := strings.Cut(exits[0].Detail, "\n")
		text := fmt.Sprintf("%s, %s. The cause on %s: %s", inTrials(trials, s), humanize.All(when), names[0],
			withFullStop(strings.TrimSuffix(cause, "; last output:")))
		if len(exits) > len(names) {
			text += fmt.Sprintf(" There were %d exits in all.", len(exits))
		}
		if slices.ContainsFunc(exits, func(e bench.Event) bool { return !e.WillRestart }) && trials[0].Facts.Application.Settings["restart"] != "on-failure" {
			text += " To restart an instance that fails, set application.restart: on-failure."
		}
		all = append(all, Message{Severity: view.Warning, Label: "Application instances exited by themselves", Text: text})
	}
	return all
}

// applicationLoss divides the lost writes between the application and the probes, which bypass it.
func applicationLoss(system string, w analysis.Writes) string {
	text := fmt.Sprintf("%s and its application lost %s", system, humanize.Count(w.Lost, "acknowledged write"))
	if w.Workload == w.Lost {
		return text + ". The application had acknowledged all of them, and may never have stored them: no probe write, which goes directly to the database, was lost."
	}
	return fmt.Sprintf("%s: %d through the application, and %d of the probes, which go directly to the database.", text, w.Workload, w.Lost-w.Workload)
}
