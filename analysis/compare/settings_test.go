package compare

import (
	"slices"
	"strings"
	"testing"

	"nines/results"
	"nines/testbed/support/golden"
)

// trialWithSettings returns a trial with the given effective scenario fields.
func trialWithSettings(system string, fields ...results.Variable) *Trial {
	t := NewTrial(trial(system, 1, 1), nil)
	t.Settings = fields
	return &t
}

func notesOn(a, b *Trial) (notes []string) {
	for _, d := range settingDifferences(a, b) {
		notes = append(notes, new(Comparison).describe(d, ","))
	}
	return notes
}

func TestSettingDifferencesAreListed(t *testing.T) {
	messages := golden.Open(t)
	base := []results.Variable{{Name: "name", Value: "a"}, {Name: "seed", Value: "1"}, {Name: "links", Value: "lan"}, {Name: "disk.sync", Value: "0s"},
		{Name: "faults[0]", Value: "kill(leader)"}, {Name: "faults[1]", Value: "kill(any)"}}
	with := func(name, value string) []results.Variable {
		out := slices.Clone(base)
		if i := slices.IndexFunc(out, func(v results.Variable) bool { return v.Name == name }); i >= 0 {
			out[i].Value = value
			return out
		}
		return append(out, results.Variable{Name: name, Value: value})
	}
	for _, c := range []struct {
		name, value string
		values      string // in the one difference, if there is one
	}{
		{"links", "lan", ""},
		{"name", "b", ""},
		{"seed", "2", ""},
		{"links", "3-region", "links lan 3-region"},
		{"disk.sync", "2ms", "disk.sync 0s 2ms"},
		{"probes.rate", "10", "probes.rate 10"},
		{"faults[1]", "kill(n1)", "faults kill(any) kill(n1)"},
		{"faults[2]", "kill(n1)", "faults 2 kill(n1)"},
	} {
		got := notesOn(trialWithSettings("s", base...), trialWithSettings("s", with(c.name, c.value)...))
		if len(got) != min(1, len(c.values)) {
			t.Errorf("%s=%s: %q", c.name, c.value, got)
		}
		golden.Check(t, messages, c.name+"="+c.value, strings.Join(got, "\n"), c.values)
	}
}

// System settings are compared only between trials of the same system.
func TestSettingsOfSystems(t *testing.T) {
	with := func(label, adapter, prevote string) *Trial {
		x := trialWithSettings(label, results.Variable{Name: "links", Value: "lan"})
		x.Summary.Facts.Adapter, x.Summary.Facts.Settings = adapter, map[string]string{"prevote": prevote}
		return x
	}
	for _, c := range []struct {
		b    *Trial
		want []string
	}{
		{with("raft", "etcdraft", "false"), []string{"Different etcdraft.prevote: true in A, false in B"}},
		{with("raft", "hashiraft", "false"), []string{"Different system: etcdraft in A, hashiraft in B"}},
		{with("other", "hashiraft", "false"), nil},
	} {
		if got := notesOn(with("raft", "etcdraft", "true"), c.b); !slices.Equal(got, c.want) {
			t.Errorf("%+v: %q, want %q", c.b.Summary.Facts, got, c.want)
		}
	}
}
