package history

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"nines/bench"
	"nines/results"
)

// baseFacts returns the Facts that do not depend on the times of the operations.
func (b *builder) baseFacts() results.Facts {
	g := guarantees[cmp.Or(b.opts.Check, Strict)]
	g.Watches = results.WatchLevel(b.opts.Watches)
	return results.Facts{
		Kind: results.ImportKind, Guarantees: g,
		Schema: results.Schema, Trial: results.TrialName(b.opts.Name), System: b.opts.Name, Adapter: "recorded elsewhere", Repeat: 1, Host: "elsewhere",
		Nodes: b.nodes.list, Deadline: cmp.Or(b.opts.Deadline, DefaultDeadline), Abandon: max(defaultAbandon, b.opts.Deadline),
		Workload: "recorded", Object: b.object, Lease: b.opts.Lease, Bank: b.bank(), SLOTarget: DefaultTarget, SLOBin: b.opts.Bin, Txns: len(b.txns) > 0,
		Elsewhere: &results.Elsewhere{File: b.path, Format: b.format, Due: b.hasDue, Untimed: b.untimed, CheckNamed: b.opts.Check != "", Cutoff: b.opts.Cutoff, Names: b.displayNames()},
	}
}

// facts returns the Facts that a nines trial with these operations would have recorded.
func (b *builder) facts() (results.Facts, error) {
	f := b.baseFacts()
	f.Cut = b.lacking > 0
	if b.sharded { // the shards that serve hide the outages of the others
		f.PartialView = "the file mixes the probes of all shards, so analyze the results directory instead"
	}
	last, first, probed := time.Duration(-1), time.Duration(0), time.Duration(0)
	var responded time.Duration
	for i := range b.samples {
		s := &b.samples[i]
		f.CAS = f.CAS || s.Kind == bench.CAS
		switch s.Class {
		case bench.Main:
			last, first = max(last, s.Due), min(first, s.Due)
			responded = max(responded, responseOf(s))
		case bench.Probe:
			probed = max(probed, s.Due)
		}
		f.Elsewhere.Final = f.Elsewhere.Final || s.Class == bench.Final
	}
	if last < 0 && b.object == bench.Election {
		return f, &Problem{File: b.path, Text: "an election needs rows of the kind write at 0 ms or later, because downtime and fencing are measured on the holders' writes: " +
			"add one for each write or lease renewal, with the holder's user and token"}
	}
	if last < 0 {
		return f, &Problem{File: b.path, Text: "no workload operation (class main) was scheduled at 0 ms or later, so there is no measured period"}
	}
	of := "workload operation"
	switch {
	case probed > last: // blocked clients send nothing during an outage
		last, of = probed, "probe"
	case probed == 0 && !b.untimed: // the responses stand in for probes
		last, of = responded, "response"
	}
	err := b.setPeriod(&f, last, of)
	f.Warmup, f.Offered, f.Probe = -first, countOffered(b.samples, f.Duration), b.probePeriod()
	f.Offered += uint64(b.lacking)
	if b.opts.From != "" { // the steady state could otherwise begin in the warm-up
		f.Warmup = 0
	}
	if f.Probe == 0 && !b.untimed {
		b.note("there are no probes: outages are derived from the operations, whose spacing sets the resolution")
	}
	return f, err
}

// setPeriod sets the length of the measured period. Unless the options give a length, the period ends
// after the last event of a kind.
func (b *builder) setPeriod(f *results.Facts, last time.Duration, kind string) error {
	if f.Duration = b.opts.Period; f.Duration > maxPeriod {
		return fmt.Errorf("%s: %v is too long: want at most %.0f days", b.endFlag(), f.Duration, maxPeriod.Hours()/24)
	}
	if f.Duration == 0 {
		f.Duration = last.Truncate(DefaultBin) + DefaultBin
		b.note("the measured period is assumed to end at %v, after the last %s", f.Duration, kind)
	}
	if f.Duration > maxPeriod {
		return &Problem{File: b.path, Text: fmt.Sprintf("the measured period would be %.0f days long, from 0 to %s ms, but the maximum is %.0f days: are all times in the same unit, and from the same clock? If so, analyze the first part with --period",
			f.Duration.Hours()/24, millis(f.Duration), maxPeriod.Hours()/24)}
	}
	return nil
}

// countOffered counts the workload operations that were scheduled in the measured period.
func countOffered(samples []bench.Sample, period time.Duration) (n uint64) {
	for i := range samples {
		if s := &samples[i]; s.Class == bench.Main && s.Due >= 0 && s.Due < period {
			n++
		}
	}
	return n
}

// guarantees maps each Check to the guarantees that it verifies.
var guarantees = map[Check]results.Guarantees{
	Strict:        {Reads: "linearizable", Txns: "strict-serializable"},
	Serializable:  {Reads: "linearizable", Txns: "serializable"},
	Snapshot:      {Reads: "linearizable", Txns: "snapshot-isolation"},
	ReadCommitted: {Reads: "linearizable", Txns: "read-committed"},
	Nothing:       {Reads: "unchecked", Durability: "none", Txns: "none"},
}

// probePeriod returns the median interval between the scheduled times of a node's probes, or 0 if there
// are too few.
func (b *builder) probePeriod() time.Duration {
	dues := make([][]time.Duration, len(b.nodes.list))
	for i := range b.samples {
		if s := &b.samples[i]; s.Class == bench.Probe {
			dues[s.Node] = append(dues[s.Node], s.Due)
		}
	}
	var between []time.Duration
	for _, d := range dues {
		slices.Sort(d)
		for i := 1; i < len(d); i++ {
			between = append(between, d[i]-d[i-1])
		}
	}
	if len(between) == 0 {
		return 0
	}
	slices.Sort(between)
	return between[len(between)/2]
}

// noteShard records the shard that a row of an exported file names, if any.
func (b *builder) noteShard(name []byte) {
	switch {
	case !b.exported || len(name) == 0:
	case b.firstShard == "":
		b.firstShard = string(name)
	case b.firstShard != string(name):
		b.sharded = true
	}
}
