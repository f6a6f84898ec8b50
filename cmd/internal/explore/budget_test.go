package explore

import (
	"testing"
	"time"

	"nines/bench/explore"
)

func TestShrinkingIsInProportionToFor(t *testing.T) {
	for _, c := range []struct {
		virtual bool
		search  time.Duration
		shrink  *time.Duration
		want    time.Duration
	}{
		{search: 10 * time.Minute, want: 5 * time.Minute},
		{search: time.Hour, want: 15 * time.Minute},
		{search: time.Minute, shrink: new(time.Hour), want: time.Hour},
		{want: 15 * time.Minute},
		{virtual: true, search: 10 * time.Second, want: 10 * time.Second},
		{virtual: true, search: time.Hour, want: time.Minute},
		{virtual: true, want: 2 * time.Minute},
	} {
		s := session{More: c.search, record: &record{Budget: c.search, Shrink: c.shrink}}
		var space explore.Space
		space.Virtual = c.virtual
		if got := s.shrinkBudget(&space); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
