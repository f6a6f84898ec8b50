package listing

import (
	"strings"

	"nines/bench/scenario"
)

// Scenarios returns the topic for nines list scenarios.
func Scenarios() (Topic, error) {
	t := Topic{
		Name: "scenarios", Groups: []Group{{Title: "Built-in scenarios"}},
		Note: "Run one with nines run NAME. nines run FAMILY runs a whole family.",
	}
	all, err := scenario.List()
	if err != nil {
		return t, err
	}
	for _, s := range all {
		_, source, err := scenario.Open(s.Name)
		if err != nil {
			return t, err
		}
		title := t.Groups[0].Title
		if s.Family != "" {
			title = "The " + s.Family + " family"
		}
		t.add(title, Item{Name: s.Name, Description: strings.TrimSuffix(s.Description, "."), Source: string(source)})
	}
	return t, nil
}
