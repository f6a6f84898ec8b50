package patroni

import (
	"context"
	"net"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/bench"
)

// After host-down, pgx waits 15 s for the silent node. A trial fails if Close takes more than 5 s.
func TestCloseDoesNotWaitForASilentNode(t *testing.T) {
	silence, end := context.WithTimeout(context.Background(), 5*time.Second)
	defer end()
	s := New(Config{})
	c, err := s.Dial(t.Context(), host.Place{Name: "n1", Client: "127.0.0.1", Dial: func(context.Context, string, string) (net.Conn, error) {
		<-silence.Done()
		return nil, silence.Err()
	}}, "keys", 1)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := c.Do(ctx, &bench.Op{Kind: bench.Read}); err == nil {
		t.Fatal("a silent node served a read")
	}
	if err := s.Close(); err != nil || silence.Err() != nil {
		t.Errorf("Close returned %v; it waited for the node: %t", err, silence.Err() != nil)
	}
}
