package cmd

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/watch"
	"nines/results"
)

// The checks in this file hold on a busy machine. They compare the reported outages with the test's own
// timestamps and with the recorded probes, and never with the nominal length of a fault.

const (
	// clockError allows for times that were rounded to milliseconds.
	clockError     = 2 * time.Millisecond
	newConnections = "new connections"
)

type period struct{ from, to time.Time }

func (p period) length() time.Duration      { return p.to.Sub(p.from) }
func (p period) contains(at time.Time) bool { return !at.Before(p.from) && !at.After(p.to) }
func (p period) overlaps(o period) bool     { return p.from.Before(o.to) && o.from.Before(p.to) }

// widen moves both ends outward, or inward if by is negative.
func (p period) widen(by time.Duration) period { return period{p.from.Add(-by), p.to.Add(by)} }

func (p period) String() string {
	const clock = "15:04:05.000"
	return fmt.Sprintf("%s to %s (%v)", p.from.Local().Format(clock), p.to.Local().Format(clock), p.length().Round(time.Millisecond))
}

// outside returns how much of p is in none of the other periods.
func (p period) outside(others []period) (total time.Duration) {
	for _, o := range slices.SortedFunc(slices.Values(others), func(a, b period) int { return a.from.Compare(b.from) }) {
		if p.overlaps(o) {
			total += max(0, o.from.Sub(p.from))
			p.from = latest(p.from, o.to)
		}
	}
	return total + max(0, p.length())
}

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// A reportedOutage is an outage in the results or the output of a watch.
type reportedOutage struct {
	period
	within time.Duration // the error bound of its length
	what   string
}

func (o reportedOutage) String() string {
	return fmt.Sprintf("%s: %v ± %v", o.what, o.period, o.within)
}

// A watchRecord is what a watch, or a run on an existing cluster, has written.
type watchRecord struct {
	analysis.Summary
	dir     string
	events  []bench.Event
	samples []bench.Sample // without the final reads
}

func readWatch(t *testing.T, dir string) *watchRecord {
	t.Helper()
	r, trial := &watchRecord{dir: dir}, onlyTrialDir(t, dir)
	recorded, err := results.ReadTrial(trial)
	if err != nil {
		t.Fatal(err)
	}
	if r.Summary, err = analysis.Trial(trial, analysis.Options{}); err != nil {
		t.Fatal(err)
	}
	if r.samples, err = results.ReadSamples(filepath.Join(trial, results.SamplesFile)); err != nil {
		t.Fatal(err)
	}
	r.events, r.samples = recorded.Events, slices.DeleteFunc(r.samples, func(s bench.Sample) bool { return s.Class == bench.Final })
	return r
}

// onlyTrialDir returns the directory of a run's only trial.
func onlyTrialDir(t *testing.T, dir string) string {
	t.Helper()
	found, err := resultdir.LocateTrial(dir, "")
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// readCells returns a column of a CSV file.
func readCells(t *testing.T, path, name string) (cells []string) {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	column := slices.Index(rows[0], name)
	if column < 0 {
		t.Fatalf("%s has the columns %v, want %s", path, rows[0], name)
	}
	for _, row := range rows[1:] {
		cells = append(cells, row[column])
	}
	return cells
}

// readColumn returns the numbers in a column of a CSV file.
func readColumn(t *testing.T, path, name string) (values []float64) {
	t.Helper()
	for _, cell := range readCells(t, path, name) {
		v, err := strconv.ParseFloat(cell, 64)
		if err != nil {
			t.Fatalf("%s, column %s: %v", path, name, err)
		}
		values = append(values, v)
	}
	return values
}

// outages returns the rows of outages.csv. Each is one outage, unless the watch has annotations.
func (r *watchRecord) outages(t *testing.T) (all []reportedOutage) {
	t.Helper()
	path := filepath.Join(r.dir, watch.OutagesFile)
	lengths, within, what := readCells(t, path, "outage_s"), readCells(t, path, "within_s"), readCells(t, path, "what")
	for i, cell := range readCells(t, path, "at") {
		at, err := time.Parse(time.RFC3339Nano, cell)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, reportedOutage{period{at, at.Add(printedDuration(lengths[i] + "s"))}, printedDuration(within[i] + "s"), what[i]})
	}
	return all
}

// gaps converts the outages in a part of the summary.
func (r *watchRecord) gaps(what string, gaps *analysis.Outages) (all []reportedOutage) {
	duration := func(ms analysis.MS) time.Duration { return time.Duration(float64(ms) * float64(time.Millisecond)) }
	for _, g := range gaps.List {
		all = append(all, reportedOutage{r.between(duration(g.Start), duration(g.Start+g.Length)), duration(gaps.Resolution), what})
	}
	return all
}

func (r *watchRecord) fullOutages() []reportedOutage { return r.gaps("all probes", &r.Gaps) }

func (r *watchRecord) at(offset time.Duration) time.Time { return r.Facts.Started.Add(offset) }

func (r *watchRecord) between(from, to time.Duration) period { return period{r.at(from), r.at(to)} }

// probes returns the probes of one kind, or of all if it is 0, that were sent and completed in a period.
func (r *watchRecord) probes(kind bench.Kind, in period) (all []bench.Sample) {
	for _, s := range r.samples {
		if (kind == 0 || s.Kind == kind) && s.Done != bench.Never && in.contains(r.at(s.Sent)) && in.contains(r.at(s.Done)) {
			all = append(all, s)
		}
	}
	return all
}

// whole returns the measured period.
func (r *watchRecord) whole() period { return r.between(0, r.Facts.Duration) }

func succeeded(s bench.Sample) bool { return s.Outcome == bench.OK }

// certainlyDown checks that no probe succeeded that was sent and completed during a fault. It returns the
// part of the fault that the watch could observe: a response from before the fault may be read late.
func (r *watchRecord) certainlyDown(t *testing.T, f knownFault) period {
	t.Helper()
	if f.refusal { // the samples do not include new connections
		return period{f.noticed, f.to}
	}
	down := f.period.widen(-clockError)
	if during := r.probes(f.kind, down); slices.ContainsFunc(during, succeeded) {
		s := during[slices.IndexFunc(during, succeeded)]
		t.Errorf("%s from %v: a %v from %v is recorded as a success, want a failure", f.name, f.period, s.Kind, r.between(s.Sent, s.Done))
	}
	for _, s := range r.probes(f.kind, period{r.Facts.Started, down.to}) {
		if succeeded(s) {
			down.from = latest(down.from, r.at(s.Done))
		}
	}
	return down
}

// wantCovered checks that the reported outages cover a fault, apart from the spacing of the probes and
// from suspensions of nines. It returns the outages that overlap the fault.
func (r *watchRecord) wantCovered(t *testing.T, got []reportedOutage, f knownFault) (covering []reportedOutage) {
	t.Helper()
	down := r.certainlyDown(t, f)
	var known []period
	for _, a := range r.Facts.Away {
		known = append(known, r.between(a.From, a.To).widen(r.Facts.MinOutage))
	}
	for _, o := range got {
		if o.overlaps(down) {
			known, covering = append(known, o.period), append(covering, o)
		}
	}
	// Two probes of one kind to one node are two periods apart. An outage of one kind that exceeds a full
	// outage by no more than that is reported as the full outage.
	spacing := 2*r.Facts.Probe + 2*clockError
	if f.kind != 0 {
		spacing *= 2
	}
	// A busy machine can delay the probes. The fault must then be within the bounds.
	for _, gaps := range []*analysis.Outages{&r.Gaps, r.gapsOfKind(f.kind)} {
		for _, o := range gaps.Uncounted {
			doubt := r.between(toDuration(o.Start+o.Length-o.Upper), toDuration(o.Start+o.Upper))
			if doubt.overlaps(down) && o.Reason == "unobserved" {
				t.Logf("%s: a gap of up to %v ms is not counted (%s)", f.name, o.Upper, o.Reason)
				known = append(known, doubt)
			}
		}
	}
	if missed := r.uncovered(down, known); missed > spacing {
		t.Errorf("%s: the service was certainly down from %v, but the reported outages leave out %v of that, want at most %v: %v",
			f.name, down, missed.Round(time.Millisecond), spacing, got)
	}
	return covering
}

// uncovered returns how much of a fault is in none of the known periods. An outage that is measured between send times
// is early by as long as the probes took to reach the service. So the fault may be moved back, with its whole length, by up
// to the age of a successful probe that was in flight at its end.
func (r *watchRecord) uncovered(down period, known []period) time.Duration {
	var age time.Duration
	for _, s := range r.samples {
		if succeeded(s) && r.between(s.Sent, s.Done).contains(down.to) {
			age = max(age, down.to.Sub(r.at(s.Sent)))
		}
	}
	missed := down.outside(known)
	early := min(age, missed)
	moved := period{down.from.Add(-early), down.to.Add(-early)}
	return min(missed, moved.outside(known))
}

func TestUncoveredPartOfFault(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct{ sent, from, to, want time.Duration }{
		"early because of a slow probe": {900 * ms, 150 * ms, 900 * ms, 0},
		"early without a slow probe":    {955 * ms, 150 * ms, 900 * ms, 50 * ms},
		"too short":                     {900 * ms, 200 * ms, 900 * ms, 50 * ms},
		"a part of a hang":              {200 * ms, 200 * ms, 500 * ms, 450 * ms},
	} {
		r := &watchRecord{samples: []bench.Sample{{Sent: c.sent, Done: 960 * ms, Outcome: bench.OK}}}
		if got := r.uncovered(r.between(200*ms, 950*ms), []period{r.between(c.from, c.to)}); got != c.want {
			t.Errorf("%s: %v is uncovered, want %v", name, got, c.want)
		}
	}
}

// gapsOfKind returns the gaps of one kind of probe, or of all probes if kind is 0.
func (r *watchRecord) gapsOfKind(kind bench.Kind) *analysis.Outages {
	for i := range r.ByKind {
		if r.ByKind[i].Kind == kind.String() {
			return &r.ByKind[i].Gaps
		}
	}
	return &r.Gaps
}

func toDuration(ms analysis.MS) time.Duration { return time.Duration(ms * 1e6) }

// waits returns, for each of some successful probes, the period from its sending until the first success
// among the later ones, or until end. The first period starts at 0.
func waits(successes []bench.Sample, end time.Duration) (all [][2]time.Duration) {
	slices.SortFunc(successes, func(a, b bench.Sample) int { return cmp.Compare(a.Sent, b.Sent) })
	for _, s := range slices.Backward(successes) {
		all, end = append(all, [2]time.Duration{s.Sent, end}), min(end, s.Done)
	}
	return append(all, [2]time.Duration{0, end})
}

// wantOnlyRealOutages checks that no reported outage includes an instant at which the service worked: every
// kind of probe was succeeding, and new connections were not failing. It bounds the length and the number of
// the outages, and allows those that a busy machine really causes.
func (r *watchRecord) wantOnlyRealOutages(t *testing.T, got []reportedOutage) {
	t.Helper()
	successes := map[bench.Kind][]bench.Sample{}
	for _, s := range r.probes(0, r.whole()) {
		if succeeded(s) {
			successes[s.Kind] = append(successes[s.Kind], s)
		}
	}
	var down []period
	for _, ofKind := range successes {
		for _, w := range waits(ofKind, r.Facts.Duration) {
			if w[1]-w[0] >= r.Facts.MinOutage && w[1]-w[0] > 3*r.Facts.Probe {
				down = append(down, r.between(w[0], w[1]).widen(clockError))
			}
		}
	}
	for _, i := range r.Facts.Incidents {
		if i.Kind == results.NewConnectionsDown {
			down = append(down, r.between(i.From, i.To).widen(clockError))
		}
	}
	for _, o := range got {
		if up := o.outside(down); up > 0 {
			t.Errorf("the service worked for %v of the reported outage (%v), want 0: probes or new connections failed only in %v", up.Round(time.Millisecond), o, down)
		}
	}
}
