package prober

import (
	"context"
	"slices"
	"time"

	"nines/bench"
	"nines/results"
)

// An Observer reports outages and degraded periods as a [Prober] does, from probes that a trial sends.
// It reports nothing about the warm-up, which ends at Config.Base.
type Observer struct {
	prober *Prober
	stop   func()
}

// Observe starts an observer of the probes to c.Cluster. The fields of c that concern sending and
// recording are not used. The caller must call [Observer.End].
func Observe(ctx context.Context, c Config) *Observer {
	c.Recorder = nil
	p := New(c)
	p.incidents, _ = c.Cluster.(incidentSource)
	return &Observer{p, p.startReporting(ctx)}
}

// Event is like [Prober.Event].
func (o *Observer) Event(at time.Time, e bench.Event) { o.prober.Event(at, e) }

// Dialer returns the dialer for the probes to a node.
func (o *Observer) Dialer(node int) bench.Dialer {
	return &dialer{prober: o.prober, cluster: o.prober.Cluster, node: node, sending: o.prober.tracker.noteUnscheduledLag}
}

// Served passes on a successful request of the workload.
func (o *Observer) Served(s bench.Sample) { o.prober.tracker.served(s) }

// End reports what is still pending, and adds to f the degraded periods, the errors and the
// periods that were not observed.
func (o *Observer) End(f *results.Facts) {
	o.prober.tracker.endAtLastProbe()
	o.stop()
	r := o.prober.tracker.result()
	degraded := slices.DeleteFunc(r.incidents, func(i results.Incident) bool { return i.Kind != results.Degraded })
	f.Incidents, f.Away, f.Stalls, f.Errors = append(f.Incidents, degraded...), r.away, r.stalls, r.errors
}
