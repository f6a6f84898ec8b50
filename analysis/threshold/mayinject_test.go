package threshold

import "testing"

func TestSelectorNamesAFaultOrAnAlternative(t *testing.T) {
	for scheduled, want := range map[string]bool{
		"partition(leader | rest)":                                         true,
		"each-of(kill(n1), partition(leader | rest))":                      true,
		"kill(n1) for 1s, partition(leader | rest)":                        false,
		"restart(rolling) + at(catch-up, partition(leader | rest) for 1s)": false,
		"partition(leader | rest) + kill(n1)":                              false,
		`mark("first (partition(leader | rest)) too")`:                     false,
	} {
		if got := mayInject(scheduled, "partition(leader|rest)"); got != want {
			t.Errorf("%s: got %t", scheduled, got)
		}
	}
}
