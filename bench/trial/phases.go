package trial

import (
	"context"
	"errors"
	"fmt"
	"time"

	"nines/bench"
	"nines/chaos"
	"nines/internal/humanize"
	"nines/results"
	"nines/workloads/balance"
	"nines/workloads/readback"
)

// loaders is the number of sessions for the preload and the final reads.
const loaders = 64

// preload writes the initial keys. It returns the samples, which cannot be recorded until the base
// instant is known.
func (t *trial) preload(ctx context.Context) ([]bench.Sample, error) {
	if t.Sources.Preload == nil {
		return nil, nil
	}
	t.Progress(Preloading)
	kept := bufferRecorder{notify: t.Alive}
	var errs errorLog
	dialer := t.ownDialer()
	if _, real := t.cluster.(serverCluster); real || t.application != nil {
		dialer = readback.DialFunc(t.dialLoader)
	}
	if c, ok := t.cluster.(serverFinder); ok {
		dialer = readback.DialFunc(c.DialAny)
	}
	_, err := bench.Run(ctx, bench.Config{
		Cluster: t.loadTarget, Base: t.started, Abandon: t.sweepTimeout(bench.Preload),
		Recorder: &kept, Txns: t.Txns, Sessions: &t.sessions,
		OnError: func(s bench.Sample, err error) { errs.add(s.Key, err) },
		Closed: []bench.Closed{{
			Class: bench.Preload, Sessions: loaders, Until: bench.Never, Source: t.Sources.Preload(loaders),
			Picker: t.everyNode, Dialer: dialer,
		}},
	})
	if err != nil {
		return nil, fmt.Errorf("preload: %w", err)
	}
	for _, s := range kept.samples {
		if s.Outcome != bench.OK {
			return nil, fmt.Errorf("preload: the write of key %d ended %v%s; status of the nodes: %s", s.Key, s.Outcome, errs.of(s.Key), t.describe())
		}
	}
	return kept.samples, nil
}

// ownDialer returns the dialer of the preload, the probes and the final reads. They go to every node whatever the load's
// policy is, so they follow leader hints if the nodes do not forward requests.
func (t *trial) ownDialer() bench.Dialer {
	if !t.result.Facts.Scenario.Changes("load.forward") {
		return t.loadTarget
	}
	return balance.Redirect{Cluster: t.loadTarget, NewSession: func() uint64 { return t.sessions.Add(1) }}
}

// dialLoader opens a session for the preload of a real server.
func (t *trial) dialLoader(ctx context.Context, node string, session uint64) (bench.Client, error) {
	var to bench.Dialer = t.loadTarget
	if t.application != nil {
		to = t.application
	}
	c, err := to.Dial(ctx, node, session)
	if err != nil {
		return nil, err
	}
	return loader{c}, nil
}

// A loader is a session that repeats a rejected write. All loaders connect at once, which may make a server
// that has just started turn some of them away.
type loader struct{ bench.Client }

func (l loader) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	const attempts = 4
	for n := 1; ; n++ {
		reply, err := l.Client.Do(ctx, op)
		if n == attempts || !errors.Is(err, bench.ErrRejected) || ctx.Err() != nil {
			return reply, err
		}
	}
}

// recordPreloaded records the preload's samples with times relative to the base instant.
func (t *trial) recordPreloaded(samples []bench.Sample) error {
	shift := t.started.Sub(t.base)
	for i := range samples {
		samples[i].Due += shift
		samples[i].Sent += shift
		samples[i].Done += shift
	}
	if err := t.Recorder.Record(samples); err != nil {
		return fmt.Errorf("record the preload: %w", err)
	}
	return nil
}

// A bufferRecorder keeps samples in memory and calls notify for each batch.
type bufferRecorder struct {
	samples []bench.Sample
	notify  func()
}

func (k *bufferRecorder) Record(batch []bench.Sample) error {
	k.samples = append(k.samples, batch...)
	k.notify()
	return nil
}

// checkHealed returns an error if the cluster still has active faults. Healing then had no effect, and
// the measurements after it are wrong.
func (t *trial) checkHealed() error {
	s, ok := t.cluster.(chaos.Sufferer)
	if !ok {
		return nil
	}
	const some = 4 // limit the list in the error, because a fault can be active on many links
	if active := s.Hurts(); len(active) > 0 {
		return fmt.Errorf("faults are still active after healing: %s", humanize.Some(active, some))
	}
	return nil
}

func (t *trial) note(key, text string) {
	if t.result.Facts.Notes == nil {
		t.result.Facts.Notes = make(map[string]string)
	}
	t.result.Facts.Notes[key] = text
}

// everyNode spreads sessions over all nodes.
func (t *trial) everyNode(i int) bench.Picker { return bench.Pinned(i % len(t.cluster.Nodes())) }

// sweepTimeout returns the client timeout of the preload or the final reads.
func (t *trial) sweepTimeout(class bench.Class) time.Duration {
	timeout := t.result.Facts.Abandon
	if _, retries := t.cluster.(serverFinder); retries {
		timeout = max(timeout, t.Settle)
	} else if class == bench.Preload { // it is not measured, and all its sessions start at once
		timeout = max(timeout, bench.DefaultAbandon)
	}
	return timeout
}

// A wireNamer is a cluster whose requests pass through a process of the user, which may log them.
type wireNamer interface {
	WireNames() *bench.WireNames
}

// A responseChecker is a cluster that knows of responses which its client could not use.
type responseChecker interface {
	UnusableResponses() error
}

// close records what only the client knows, and stops the cluster.
func (t *trial) close() error {
	if c, ok := t.cluster.(wireNamer); ok {
		t.result.Facts.Wire = c.WireNames()
	}
	if c, ok := t.cluster.(responseChecker); ok {
		if err := c.UnusableResponses(); err != nil {
			t.note(results.NoteUnusableResponses, err.Error())
		}
	}
	if err := t.cluster.Close(); errors.Is(err, errors.ErrUnsupported) { // the client cannot delete the keys that it wrote, which does not fail the trial
		t.note("keys left", err.Error())
	} else if err != nil {
		return fmt.Errorf("stop the cluster: %w", err)
	}
	return nil
}
