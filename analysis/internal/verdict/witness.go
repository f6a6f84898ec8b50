package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/linear"
	"nines/analysis/txn"
	"nines/bench"
	"nines/results/measure/faultexpr"
	"nines/results/measure/faultrecord"
)

// describeRole describes the role of the node that an operation was sent to, or returns "" if it is
// unknown.
func (t *trial) describeRole(s *bench.Sample) string {
	l := t.LeadersOf(s)
	role, newest := l.RoleAt(t.AnsweredBy(s), s.Sent), l.LeaderAt(s.Sent)
	replaced := role.Leader != newest.Node
	switch {
	case bench.RecordsBelief(s), record.ThroughApplication(&t.Facts, s), newest.Node == "" || role.Down || record.HasShardGroups(&t.Facts):
		return ""
	case role.Leads && replaced:
		return "deposed leader"
	case role.Leads:
		return "leader"
	case role.Leader == "":
		return "knew no leader"
	case replaced:
		return "follower of the deposed leader " + role.Leader
	}
	return "follower"
}

// describeLeaders names the leader at the start of a period, and the first few that followed in it. It
// returns "" for a sharded system, which has several at once.
func (t *trial) describeLeaders(from, to time.Duration) string {
	const most = 4
	if t.Facts.Guarantees.Partitioned {
		return ""
	}
	leaders := t.Leaders[0]
	first := leaders.LeaderAt(from)
	if first.Node == "" || from == bench.Never || len(t.Facts.Nodes) < 2 {
		return ""
	}
	parts := []string{fmt.Sprintf("%s (term %d)", first.Node, first.Term)}
	for _, l := range leaders.Terms {
		if l.From > from && l.From <= to {
			parts = append(parts, fmt.Sprintf("%s from %s (term %d)", l.Node, t.formatInstant(l.From), l.Term))
		}
	}
	if len(parts) > most {
		parts = append(parts[:most-1], fmt.Sprintf("%d later terms", len(parts)-most+1))
	}
	return strings.Join(parts, ", then ")
}

// addWitnesses adds the register operations that prove a violation.
func (t *trial) addWitnesses(c *Check, r registers, bad []int) {
	var samples []int
	for _, i := range bad {
		w := t.witness(r.sample(i))
		w.What = t.describeOp(&r.ops[i])
		c.Witness = append(c.Witness, w)
		samples = append(samples, r.sample(i))
	}
	slices.SortStableFunc(c.Witness, func(a, b Witness) int { return cmp.Compare(a.Sent, b.Sent) })
	t.addContext(c, samples)
}

// addContext adds when the operations of a witness were in flight, and the faults and leaders of that
// period.
func (t *trial) addContext(c *Check, samples []int) {
	from, to := t.timeSpan(samples)
	c.Under, c.Around, c.Leaders = t.describePeriod(from, to), t.contextDiagram(samples), t.describeLeaders(from, to)
	var write, last *bench.Sample // the last acknowledged write, and the last operation
	for _, i := range samples {
		s := &t.Samples[i]
		if last == nil || s.Sent > last.Sent {
			last = s
		}
		if s.Outcome == bench.OK && record.MayHaveWritten(s) && (write == nil || s.Sent > write.Sent) {
			write = s
		}
	}
	var f *record.Span
	switch {
	case c.Anomaly == AnomalyLostWrite && write != nil:
		f = t.causeOfLoss(write)
	case last != nil:
		f = t.LatestFault(last)
	}
	if f != nil {
		c.Fault = t.faultDetail(f)
	}
}

// witness describes sample i with the fields that all operations have.
func (t *trial) witness(i int) Witness {
	s := &t.Samples[i]
	w := Witness{
		What: t.describeOp(s), Node: t.placeOf(s), Session: s.Session, Class: s.Class.String(), Outcome: s.Outcome.String(),
		Sent: number.Millis(s.Sent), Done: number.Millis(s.Done), Under: t.activeFaults(s.Sent, s.Done, faultLabel), Role: t.describeRole(s),
	}
	if s.Outcome == bench.Unknown {
		w.Done, w.Under = number.Inf(), t.activeFaults(s.Sent, s.Sent, faultLabel)
	}
	if names := t.names(); names != nil && names.Wire == nil {
		w.Who, w.When = names.Session(s.Session), linear.Span(s, names)
	}
	return w
}

// placeOf returns the node that answered an operation, or the contender of a campaign or a resign, in which no node
// takes part.
func (t *trial) placeOf(s *bench.Sample) string {
	if bench.RecordsBelief(s) {
		return bench.ContenderName(s.Contender())
	}
	if record.ThroughApplication(&t.Facts, s) {
		return ViaApplication
	}
	return t.AnsweredBy(s)
}

// describeOp describes an operation in words.
func (t *trial) describeOp(s *bench.Sample) string {
	names := t.names()
	key, arg := names.Place(s.Key), names.Value(s.Arg)
	switch {
	case s.Kind == bench.Read && s.Outcome == bench.OK && s.Result == bench.IdleValue && t.Kind().KnowsWorkload():
		return key + " had no value"
	case s.Kind == bench.Read && s.Outcome == bench.OK:
		return fmt.Sprintf("%s was %s", key, names.Value(s.Result))
	case s.Kind == bench.Read:
		return "read " + key
	case s.Kind == bench.Campaign:
		return fmt.Sprintf("%s was elected with the fencing token %d", bench.ContenderName(s.Contender()), s.Token())
	case s.Kind == bench.Resign:
		return bench.ContenderName(s.Contender()) + " stopped acting as the holder"
	case s.IsGuarded():
		return fmt.Sprintf("write %s to %s with the fencing token %d", arg, key, s.Token())
	case t.events != nil && s.OfWatcher():
		return t.describeWatch(s)
	case s.Kind == bench.Write:
		return fmt.Sprintf("write %s to %s", arg, key)
	case bench.IsMismatch(s) && s.Kind == bench.CAS:
		return fmt.Sprintf("swap %s for %s in %s, which had another value", names.Value(s.Expect), arg, key)
	case s.Kind == bench.CAS && s.Outcome == bench.OK && s.Result != s.Expect:
		return fmt.Sprintf("swap %s for %s in %s, which was %s", names.Value(s.Expect), arg, key, names.Value(s.Result))
	case s.Kind == bench.CAS:
		return fmt.Sprintf("swap %s for %s in %s", names.Value(s.Expect), arg, key)
	}
	return t.describeTxn(s)
}

// describeTxn describes a transaction in words, and abbreviates a long one.
func (t *trial) describeTxn(s *bench.Sample) string {
	says := []string{fmt.Sprintf("transaction %d", s.TxnID())}
	at := slices.IndexFunc(t.Txns, func(r bench.TxnRecord) bool { return r.ID == s.TxnID() })
	if at < 0 || t.Txns[at].Txn == nil {
		return says[0]
	}
	r := &t.Txns[at]
	for i, m := range r.Txn.Micros {
		if i == maxMicrosShown {
			says = append(says, fmt.Sprintf("and %d more", len(r.Txn.Micros)-i))
			break
		}
		var found *bench.Found
		if s.Outcome == bench.OK && r.Reply != nil && i < len(r.Reply.Found) {
			found = &r.Reply.Found[i]
		}
		says = append(says, txn.Tell(m, found, t.names()))
	}
	return lines(says)
}

// formatInstant formats a time to the millisecond or, for an imported history, in the notation of its
// file.
func (t *trial) formatInstant(at time.Duration) string {
	if names := t.names(); names != nil && names.Wire == nil {
		return names.At(at)
	}
	return fmt.Sprintf("%.3f s", at.Seconds())
}

func lines(what []string) string { return strings.Join(what, "; ") }

// timeSpan returns the period in which the operations were known to be in flight.
func (t *trial) timeSpan(samples []int) (from, to time.Duration) {
	from, to = bench.Never, -bench.Never
	for _, i := range samples {
		s := &t.Samples[i]
		if s.Class == bench.Preload || s.Sent == bench.Never {
			continue
		}
		from, to = min(from, s.Sent), max(to, s.Sent)
		if s.Outcome == bench.OK {
			to = max(to, s.Done)
		}
	}
	return from, to
}

func (t *trial) describePeriod(from, to time.Duration) string {
	if from == bench.Never {
		return ""
	}
	return fmt.Sprintf("from %s to %s, %s", t.formatInstant(from), t.formatInstant(to), t.activeFaults(from, to, t.faultDetail))
}

// activeFaults describes the faults that were active in [from, to], or the last one before it.
func (t *trial) activeFaults(from, to time.Duration, name func(*record.Span) string) string {
	const most = 5
	var in []string
	var last *record.Span
	for i := range t.Spans {
		f := &t.Spans[i]
		switch {
		case f.Start > to:
		case f.End >= from:
			in = append(in, name(f))
		case last == nil || f.End > last.End:
			last = f
		}
	}
	switch {
	case len(in) > most: // the latest faults are the likeliest cause
		return fmt.Sprintf("during %s and %d earlier faults", strings.Join(in[len(in)-most+1:], ", "), len(in)-most+1)
	case len(in) > 0:
		return "during " + strings.Join(in, ", ")
	case last != nil:
		return fmt.Sprintf("%.3f s after %s was healed", (from - last.End).Seconds(), name(last))
	case len(t.Spans) > 0:
		return "before the first fault"
	}
	return "without any fault"
}

// faultLabel returns a fault's number and text.
func faultLabel(f *record.Span) string {
	return fmt.Sprintf("fault %d %s", f.Index+1, faultexpr.ShortName(f.Fault))
}

// faultDetail returns a fault's label with its nodes and times.
func (t *trial) faultDetail(f *record.Span) string {
	text := faultLabel(f) + faultrecord.OnNodes(&f.Interval)
	if names := t.names(); names != nil && names.Wire == nil {
		return text + " (" + names.Span(f.Start, f.End) + ")"
	}
	return text + fmt.Sprintf(" (%.3f-%.3f s)", f.Start.Seconds(), f.End.Seconds())
}
