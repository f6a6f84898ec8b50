package trial

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"nines/adapters/existing/reconnect"
	"nines/bench"
	"nines/internal/errorcount"
	"nines/results"
)

// maxCachedReasons bounds the cache of an [errorTally].
const maxCachedReasons = 256

// An errorTally counts errors by their [reconnect.Reason]. It is safe for concurrent use.
type errorTally struct {
	mu      sync.Mutex
	counter errorcount.Counter
	reasons map[string]string // by the text of the error, because redaction costs more than a request
	texts   map[string]string // for each reason that is counted, the text of one such error
}

// observe counts the error of a request that was sent after the warm-up.
func (t *errorTally) observe(ctx context.Context, s bench.Sample, err error) {
	switch {
	case s.Due < 0 || s.Outcome == bench.Dropped:
	case reconnect.IsTimeout(err):
		t.add(ctx, reconnect.TimedOut, 1)
	default:
		t.add(ctx, err.Error(), 1)
	}
}

func (t *errorTally) add(ctx context.Context, text string, n int) {
	t.mu.Lock()
	reason, cached := t.reasons[text]
	t.mu.Unlock()
	if !cached {
		reason = reconnect.Reason(ctx, errors.New(text))
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.reasons == nil || len(t.reasons) >= maxCachedReasons {
		t.resetCache()
	}
	t.reasons[text] = reason
	t.texts[reason] = text
	t.counter.Add(reason, n)
}

func (t *errorTally) resetCache() {
	texts := make(map[string]string)
	for reason := range t.counter.Counts() {
		texts[reason] = t.texts[reason]
	}
	t.texts = texts
	t.reasons = make(map[string]string)
}

// verbatim returns the counts under the original texts, once the load has ended. A load agent does not know which
// values are secret, and the trial could not recognise a secret in a text that was already shortened.
func (t *errorTally) verbatim() map[string]int {
	counts := make(map[string]int)
	for reason, n := range t.counter.Counts() {
		counts[cmp.Or(t.texts[reason], reason)] += n
	}
	return counts
}

// An errorReporter is a [Crew] that knows the errors of its requests after its work, as [Share.Run] returned them.
type errorReporter interface {
	RequestErrors() map[string]int
}

// countErrors counts the errors of a load. Call the returned function after the load, to add them to the facts.
func (t *trial) countErrors(ctx context.Context, load *bench.Config) (record func()) {
	f := &t.result.Facts
	var requests, probes errorTally
	probeClass := f.ProbeClass()
	existing := results.KindOf(f).OnExistingCluster()
	load.OnError = func(s bench.Sample, err error) {
		if existing && s.Reason() == bench.ReasonCanceled {
			return
		}
		if s.Class == probeClass {
			probes.observe(ctx, s, err)
		} else {
			requests.observe(ctx, s, err)
		}
	}
	return func() {
		if agents, ok := t.crew.(errorReporter); ok {
			counts := agents.RequestErrors()
			for _, text := range slices.Sorted(maps.Keys(counts)) {
				requests.add(ctx, text, counts[text])
			}
		}
		f.RequestErrors = requests.counter.Counts()
		f.Errors = probes.counter.Counts()
	}
}
