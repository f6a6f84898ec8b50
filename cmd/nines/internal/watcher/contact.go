package watcher

import (
	"context"
	"fmt"

	"nines/cmd/nines/internal/contact"
	"nines/cmd/nines/internal/exit"
	"nines/cmd/nines/internal/prober"
	"nines/internal/reconnect"
	"nines/internal/service"
)

// awaitResponse waits until at least one node responds, and lowers the default rate for a service that is
// too slow for it.
func (v *session) awaitResponse(ctx context.Context, first *contact.Target) (err error) {
	if err := v.checkControl(ctx); err != nil {
		return err
	}
	switch v.on.latency, err = first.AwaitAny(ctx); {
	case err != nil && ctx.Err() != nil:
		return exit.ErrInterrupted
	case err != nil:
		return exit.BadInput(err)
	case v.Rate == 0:
		v.on.rate = prober.SustainableRate(v.cluster, v.on.rate, v.on.latency)
	}
	return nil
}

// checkControl refuses a control that is unreachable, because it would excuse every outage.
func (v *session) checkControl(ctx context.Context) error {
	if v.Control == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, contact.RetryTime)
	defer cancel()
	if err := (service.TCP{Address: v.Control}).Probe(ctx); err != nil {
		return exit.BadInput(fmt.Errorf("--control %s: %s: want a HOST:PORT that accepts connections whenever this machine's network works", v.Control, reconnect.Reason(ctx, err)))
	}
	return nil
}
