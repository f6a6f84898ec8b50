package watch

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/adapters/existing/service"
	"nines/cmd/internal/contact"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/prober"
)

// connect starts the cluster and waits for its first response. If it returns an error, it has closed the cluster.
func (v *session) connect(ctx context.Context) (err error) {
	if v.cluster, err = v.on.start(v.keys, v.journal.add); err != nil {
		return exit.BadInput(err)
	}
	v.armGuard()
	v.contact = &contact.Target{
		Cluster: v.cluster, Endpoints: v.on.endpoints, Timeout: v.on.timeout, Writes: v.on.load != nil, Pacer: contact.NewPacer(v.on.rate),
		Messages: v.on.consumers != nil,
	}
	if err := v.awaitResponse(ctx); err != nil {
		if full := v.refuseIfFull(); full != nil {
			return full
		}
		return errors.Join(err, v.contact.Leave(err))
	}
	if v.on.funcs.ShardMap != nil && v.contact.Responded() {
		v.contact.AwaitStatus(ctx)
	}
	if v.on.funcs.Shards() == nil {
		return nil
	}
	whole, err := v.on.client.Discover(ctx) // the endpoints may have responded only now
	if whole == v.on.client {
		return nil
	}
	if err := errors.Join(err, v.leave()); err != nil {
		return exit.BadInput(err)
	}
	timeout := v.on.timeout
	if v.on, err = v.serverAt(whole); err != nil {
		return exit.BadInput(err)
	}
	v.on.timeout = timeout
	v.journal.events = nil
	v.journal.eventTimes = nil
	return v.connect(ctx)
}

// greet sends the first requests. If it returns an error, it has closed the cluster.
func (v *session) greet(ctx context.Context) error {
	if err := v.connect(ctx); err != nil {
		return err
	}
	first := v.contact
	v.prepareShards(ctx)
	v.followShards()
	if v.Rate == 0 && first.Responded() { // the service may be too slow for the default rate
		v.on.rate = prober.SustainableRate(v.cluster, v.on.rate, v.on.latency)
	}
	checks, cancel := v.timeForChecks(ctx)
	defer cancel()
	if err := errors.Join(v.checkQuota(checks), ctx.Err()); err != nil { // the first read may have created a table or a bucket
		return errors.Join(err, v.cluster.Close())
	}
	if err := first.CheckWrites(checks); err != nil {
		return errors.Join(exit.BadInput(err), first.Leave(err))
	}
	if err := v.refuseIfFull(); err != nil {
		return err
	}
	_ = first.Pacer.Wait(ctx) // the turn of the first probe; an interrupt ends the watch as it would a moment later
	return nil
}

// timeForChecks limits the checks of the quota and of the permission to write. With --wait, they must not delay
// the measurement of an outage, and what they miss is checked during the watch.
func (v *session) timeForChecks(ctx context.Context) (context.Context, context.CancelFunc) {
	switch {
	case !v.Wait:
		return context.WithCancel(ctx)
	case v.contact.Responded():
		return context.WithTimeout(ctx, contact.GlanceTime)
	}
	return context.WithDeadline(ctx, time.Now())
}

// awaitResponse waits until at least one node responds, unless --wait was given.
func (v *session) awaitResponse(ctx context.Context) (err error) {
	if err := errors.Join(v.checkCommand(), v.checkControl(ctx)); err != nil {
		return err
	}
	await := v.contact.AwaitAny
	if v.Wait {
		await = v.contact.Glance
	}
	switch v.on.latency, err = await(ctx); {
	case ctx.Err() != nil && !v.contact.Responded():
		return exit.ErrInterrupted
	case errors.Is(err, contact.ErrDown):
		return exit.BadInput(fmt.Errorf("%w; to start during an outage, add --wait", err))
	case err != nil:
		return exit.BadInput(v.withTarget(err))
	}
	return nil
}

// admit makes the probes of a watch with --wait call stop if the target turns out to refuse nines. The function
// that it returns reports that refusal.
func (v *session) admit(ctx context.Context, c *prober.Config, stop func()) (end func() error) {
	if !v.Wait {
		return func() error { return nil }
	}
	a := v.contact.Admit(ctx, stop)
	c.OnResult = a.Observe
	return a.End
}

// checkCommand refuses a command that cannot be started, which no recovery of the service would cure.
func (v *session) checkCommand() error {
	if v.on.command == "" {
		return nil
	}
	if _, err := exec.LookPath(v.on.command); err != nil {
		return exit.BadInput(errors.New("--" + v.secrets.Message(err.Error()))) // the error begins with "exec:"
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
