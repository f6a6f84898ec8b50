package server

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestRestartOfInstances(t *testing.T) {
	for _, c := range []struct {
		name               string
		groupSize, failing int
		took               time.Duration
	}{
		{"one group starts in turn", 3, 0, 4 * time.Second},
		{"groups run side by side", 1, 0, 2 * time.Second},
		{"one instance is enough", 1, 2, 2 * time.Second},
		{"none starts", 3, 3, 4 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &Instances{all: []*instance{{index: 0}, {index: 1}, {index: 2}}}
			began := time.Now()
			err := s.restart(t.Context(), c.groupSize, func(context.Context, *instance) { time.Sleep(time.Second) },
				func(_ context.Context, in *instance) error {
					if time.Sleep(time.Second); in.index < c.failing {
						return errors.New("exited")
					}
					return nil
				})
			if took := time.Since(began); took != c.took || (err != nil) != (c.failing == len(s.all)) {
				t.Errorf("%s: took %v, want %v; error: %v", c.name, took, c.took, err)
			}
		})
	}
}
