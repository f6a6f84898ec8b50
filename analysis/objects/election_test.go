package objects_test

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis/linear"
	"nines/analysis/objects"
	"nines/bench"
	"nines/testbed/support/property"
)

// An election is a legal history. Tenure k has the token 10(k+1), and lasts from k s for up to one second.
type election struct {
	samples []bench.Sample
	tenures int
}

func tokenOf(tenure int) uint64 { return 10 * uint64(tenure+1) }

func (e *election) add(s bench.Sample, tenure int, sent, done time.Duration) {
	s.User = uint32(tenure%3 + 1)
	s.Sent = sent
	s.Done = done
	e.samples = append(e.samples, s)
}

// write adds a guarded write. Its revision is the time at which the server applied it.
func (e *election) write(tenure int, sent, applied, done time.Duration, outcome bench.Outcome) {
	s := bench.Sample{Kind: bench.Write, Arg: uint64(len(e.samples) + 1), Expect: tokenOf(tenure), Outcome: outcome}
	if outcome == bench.OK {
		s.Result = uint64(applied)
	}
	e.add(s, tenure, sent, done)
}

func between(t *rapid.T, from, to time.Duration) time.Duration {
	return time.Duration(rapid.Int64Range(int64(from), int64(to)).Draw(t, "time"))
}

// legalElection has responses that arrive after the next election, and deposed holders whose writes fail. The holder
// of the tenure overlapping, if there is one, believes for too long.
func legalElection(t *rapid.T, tenures, overlapping int) *election {
	e := &election{tenures: tenures}
	for k := range tenures {
		start, end := time.Duration(k)*time.Second+1, time.Duration(k+1)*time.Second
		e.add(bench.Sample{Kind: bench.Campaign, Arg: tokenOf(k), Outcome: bench.OK}, k, 0, start)
		resigned := between(t, start+1, end)
		if k == overlapping {
			resigned = between(t, end+2, end+time.Second)
		}
		e.add(bench.Sample{Kind: bench.Resign, Arg: tokenOf(k), Outcome: bench.OK}, k, resigned, resigned)
		for range rapid.IntRange(1, 5).Draw(t, "writes") {
			sent := between(t, start, end-1)
			applied := between(t, sent, end-1)
			e.write(k, sent, applied, between(t, applied, end+3*time.Second), bench.OK)
			late := between(t, end, end+3*time.Second)
			e.write(k, late, late, late+1, rapid.SampledFrom([]bench.Outcome{bench.Rejected, bench.Unknown}).Draw(t, "outcome"))
		}
	}
	return e
}

func TestLegalElections(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		e := legalElection(t, rapid.IntRange(1, 6).Draw(t, "tenures"), -1)
		samples := rapid.Permutation(e.samples).Draw(t, "order")
		for _, r := range []linear.Result{objects.GuardedWrites(samples, linear.Options{}), objects.SingleHolder(samples, linear.Options{})} {
			if r.Verdict != linear.OK || r.Ops == 0 {
				t.Fatalf("%+v", r)
			}
		}
	})
}

func TestWriteOfADeposedHolder(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		e := legalElection(t, rapid.IntRange(2, 6).Draw(t, "tenures"), -1)
		deposed := rapid.IntRange(0, e.tenures-2).Draw(t, "deposed")
		successorElected := time.Duration(deposed+1)*time.Second + 1
		if inFlight := rapid.Bool().Draw(t, "in flight"); inFlight { // only its revision shows it
			applied := successorElected + time.Second
			e.write(deposed, successorElected-time.Second, applied, applied, bench.OK)
		} else { // only its send time does
			e.write(deposed, successorElected+1, 0, successorElected+2, bench.OK)
		}
		r := objects.GuardedWrites(e.samples, linear.Options{})
		if r.Verdict != linear.Illegal || !slices.Contains(r.Bad, len(e.samples)-1) {
			t.Fatalf("want the last of %d samples in the witness: %+v", len(e.samples), r)
		}
	})
}

func TestTwoHoldersOfAnElection(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		tenures := rapid.IntRange(2, 6).Draw(t, "tenures")
		late := rapid.IntRange(0, tenures-2).Draw(t, "late")
		e := legalElection(t, tenures, late)
		r := objects.SingleHolder(e.samples, linear.Options{})
		if r.Verdict != linear.Illegal || e.samples[r.Bad[0]].Arg != tokenOf(late) || e.samples[r.Bad[1]].Arg != tokenOf(late+1) {
			t.Fatalf("want the tenures %d and %d: %+v", late, late+1, r)
		}
		if r := objects.GuardedWrites(e.samples, linear.Options{}); r.Verdict != linear.OK {
			t.Fatalf("the writes were guarded: %+v", r)
		}
	})
}
