package sysfile

import (
	"strings"

	"nines/results/measure/quorum"
)

// DeclaredQuorum returns the quorum that the file declares for these settings, if any.
func (f *File) DeclaredQuorum(settings map[string]string) (r quorum.Rule, err error) {
	text, err := f.Quorum.render(f.clusterValues(settings, ""))
	if err != nil {
		return r, err
	}
	if err := r.UnmarshalText([]byte(strings.TrimSpace(text))); err != nil {
		return r, f.Quorum.At.errorf("%w", err)
	}
	return r, nil
}

// CheckQuorum returns an error if a cluster of this size, or one of the shards, is too small for the quorum.
func (f *File) CheckQuorum(settings map[string]string, nodes int) error {
	r, err := f.DeclaredQuorum(settings)
	if err != nil || !r.Declared() {
		return err
	}
	for _, s := range f.DeclaredShards() {
		if len(s.Nodes) > 0 {
			nodes = min(nodes, len(s.Nodes))
		}
	}
	if err := r.Fits(nodes); err != nil {
		return f.Quorum.At.errorf("%w", err)
	}
	return nil
}
