package credentials

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/bench"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/cmd/internal/exit"
	"nines/internal/redact"
	"nines/results"
)

// A command replaces the secrets in a scenario by placeholders as soon as it has read it. It plans,
// names, prints and records only that redacted scenario. The process of a trial receives the values on
// its standard input, restores the scenario, and masks the values again in whatever it records.

// HideInScenario returns the scenario with placeholders for its secrets. It parses the redacted text
// with cat.
func HideInScenario(secrets *redact.Secrets, s *scenario.Scenario, cat scenario.Catalog) (*scenario.Scenario, error) {
	text, err := s.YAML()
	if err != nil {
		return nil, fmt.Errorf("write the effective scenario: %w", err)
	}
	if err := RefusePlaceholders(string(text)); err != nil {
		return nil, err
	}
	for _, cell := range s.Cells() { // a matrix holds only the paths of config files, so read each cell's text
		for _, system := range cell.Systems {
			for _, o := range system.Overrides {
				secrets.Learn(o.Config)
			}
			if system.Upgrade != nil {
				for _, o := range system.Upgrade.Overrides {
					secrets.Learn(o.Config)
				}
			}
		}
	}
	hidden, err := secrets.HideScenario(text)
	if hidden == nil {
		return s, err
	}
	redacted, err := scenario.Recall(s.Name, hidden, cat)
	if err != nil {
		return nil, fmt.Errorf("redact the scenario: %w", err)
	}
	for _, note := range s.Notes {
		redacted.Notes = append(redacted.Notes, secrets.Hide(note))
	}
	return redacted, nil
}

// RefusePlaceholders rejects input that was copied from results without its secrets.
func RefusePlaceholders(texts ...string) error {
	for _, text := range texts {
		if found := redact.Placeholders(text); len(found) > 0 {
			return exit.BadInput(fmt.Errorf("%s stands for a secret that nines removed from earlier results: replace it with the real value", found[0]))
		}
	}
	return nil
}

// MaskRecord masks the free text in the record of a trial.
func MaskRecord(secrets *redact.Secrets, facts *results.Facts, faults []bench.Interval, events []bench.Event) {
	facts.Failure = secrets.Message(facts.Failure)
	for name, note := range facts.Notes {
		facts.Notes[name] = secrets.Message(note)
	}
	for name, value := range facts.Settings {
		own := strings.TrimPrefix(name, setup.UpgradeTo+".")
		if field, _, _ := strings.Cut(own, "."); slices.Contains([]string{"args", "env", "path", "data"}, field) {
			facts.Settings[name] = secrets.Text(value)
		} else if assignment := own + "="; redact.Text(assignment+"value") != assignment+"value" { // a secret among the settings of a system file
			facts.Settings[name] = strings.TrimPrefix(secrets.Args([]string{assignment + value})[0], assignment)
		}
	}
	for name, value := range facts.Config {
		facts.Config[name] = secrets.Text(value)
	}
	if facts.Interrupted != nil {
		facts.Interrupted.Why = secrets.Message(facts.Interrupted.Why)
		for i, fault := range facts.Interrupted.Missed {
			facts.Interrupted.Missed[i] = secrets.Fault(fault)
		}
	}
	if facts.Replicas != nil {
		for i := range facts.Replicas.Nodes {
			facts.Replicas.Nodes[i].Error = secrets.Message(facts.Replicas.Nodes[i].Error)
		}
	}
	for i := range facts.Incidents {
		facts.Incidents[i].Error = secrets.Message(facts.Incidents[i].Error)
	}
	for _, counts := range []map[string]int{facts.Errors, facts.RequestErrors, facts.ConnectionErrors} {
		for text, count := range maps.Clone(counts) {
			delete(counts, text)
			counts[secrets.Message(text)] += count
		}
	}
	for i := range faults {
		f := &faults[i]
		f.Fault, f.Picked = secrets.Fault(f.Fault), secrets.Fault(f.Picked)
		f.Evidence, f.NA, f.Error = secrets.Message(f.Evidence), secrets.Message(f.NA), secrets.Message(f.Error)
		for k := range f.Stages {
			f.Stages[k].Evidence = secrets.Message(f.Stages[k].Evidence)
		}
		for k := range f.Operations {
			maskOperation(secrets, &f.Operations[k])
		}
	}
	maskEvents(secrets, events)
	if facts.Application != nil {
		maskEvents(secrets, facts.Application.Events)
	}
}

func maskEvents(secrets *redact.Secrets, events []bench.Event) {
	for i := range events {
		events[i].Detail = secrets.Message(events[i].Detail)
	}
}

func maskOperation(secrets *redact.Secrets, o *bench.Operation) {
	o.Fault = secrets.Fault(o.Fault)
	o.Unfinished = secrets.Message(o.Unfinished)
	for i := range o.Steps {
		o.Steps[i].Detail = secrets.Message(o.Steps[i].Detail)
	}
	if o.Triggered != nil {
		o.Triggered.Fault = secrets.Fault(o.Triggered.Fault)
	}
}
