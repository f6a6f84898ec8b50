package service

import (
	"context"
	"fmt"
	"net"
)

// TCP probes a service by opening a connection. It sends no data.
type TCP struct{ Address string }

// Open validates the address.
func (t TCP) Open() error {
	if host, port, err := net.SplitHostPort(t.Address); err != nil || host == "" || port == "" {
		return fmt.Errorf("tcp: %q: want HOST:PORT", t.Address)
	}
	return nil
}

// Probe implements [Prober].
func (t TCP) Probe(ctx context.Context) error {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", t.Address)
	if err != nil {
		return cause(err)
	}
	_ = c.Close() // the probe has already succeeded
	return nil
}

// Close implements [Prober].
func (TCP) Close() error { return nil }
