package maelstrom

import (
	"fmt"
	"sync"

	"nines/internal/humanize"
)

// ignored counts the malformed responses to clients. As in Maelstrom, they leave the outcome of a request
// unknown and do not end the trial.
type ignored struct {
	mu    sync.Mutex
	count int
	first error
}

func (g *ignored) add(node string, err error) error {
	err = fmt.Errorf("node %s %w", node, err)
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.count++; g.first == nil {
		g.first = err
	}
	return err
}

// err describes them, or returns nil if there were none.
func (g *ignored) err() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.count == 0 {
		return nil
	}
	return fmt.Errorf("%s could not be used; in the first, %w", humanize.Count(g.count, "response"), g.first)
}
