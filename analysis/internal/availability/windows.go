package availability

import (
	"fmt"
	"iter"
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
)

// Windows holds the trial's worst window of each length.
type Windows struct {
	BinMS number.MS `json:"bin_ms"` // windows begin and end on multiples of this
	Ops   []Worst   `json:"ops"`    // good operations / due operations
	Users []Worst   `json:"users"`  // user-uptime: up / (up + down)
}

// Worst is the worst window of one length, or the earliest one if there is a tie. A length is omitted if
// all its windows were empty.
type Worst struct {
	Length number.MS `json:"length_ms"`
	Start  number.MS `json:"start_ms"` // since the base instant
	Ratio  float64   `json:"ratio"`
}

// WorstAt returns the worst window of a length. ok is false if there is none.
func WorstAt(list []Worst, length time.Duration) (w Worst, ok bool) {
	i := slices.IndexFunc(list, func(w Worst) bool { return w.Length == number.Millis(length) })
	if i < 0 {
		return Worst{}, false
	}
	return list[i], true
}

// A Share is the availability of a nonempty subset of the operations. An empty field matches all
// operations.
type Share struct {
	Kind  string  `json:"kind,omitempty"`
	Node  string  `json:"node,omitempty"`
	Phase string  `json:"phase,omitempty"` // "during 1 kill(leader)", as in Latency
	Due   uint64  `json:"due"`
	Good  uint64  `json:"good"`
	Ratio float64 `json:"ratio"`
	Worst []Worst `json:"worst,omitempty"` // for the window lengths in tables
}

// tableLengths are the window lengths that tables show.
var tableLengths = []time.Duration{100 * time.Millisecond, time.Second, 10 * time.Second}

// lengths returns the window lengths that are shorter than the period: the bin times powers of two and
// of ten, and one minute.
func lengths(b record.Grid) []time.Duration {
	var out []time.Duration
	if time.Minute >= b.Bin && time.Minute < b.End {
		out = append(out, time.Minute)
	}
	for _, base := range []time.Duration{2, 10} {
		for n := b.Bin; n < b.End; n *= base {
			out = append(out, n)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// sums holds the prefix sums of good and total at each edge of the grid.
type sums struct {
	record.Grid
	good, total []int64
}

// newSums converts counts per bin to prefix sums in place. Both slices must have one element more than
// there are bins.
func newSums(b record.Grid, good, total []int64) sums {
	for _, v := range [][]int64{good, total} {
		var sum int64
		for i, x := range v {
			v[i] = sum
			sum += x
		}
	}
	return sums{b, good, total}
}

// worst returns the ratio and the start of the worst window of n bins. It skips empty windows, and ok is
// false if all are empty.
func (s sums) worst(n int) (ratio float64, at int, ok bool) {
	whole := int(s.End / s.Bin) // a partial bin counts only toward the whole period
	for i := 0; i+n <= whole; i++ {
		total := s.total[i+n] - s.total[i]
		if total == 0 {
			continue
		}
		if r := float64(s.good[i+n]-s.good[i]) / float64(total); !ok || r < ratio {
			ratio, at, ok = r, i, true
		}
	}
	return ratio, at, ok
}

// curve returns the worst window of each length, followed by the whole period.
func (s sums) curve(lengths []time.Duration) []Worst {
	var out []Worst
	for _, l := range lengths {
		if l < s.Bin || l >= s.End {
			continue
		}
		if ratio, at, ok := s.worst(int(l / s.Bin)); ok {
			out = append(out, Worst{number.Millis(l), number.Millis(time.Duration(at) * s.Bin), ratio})
		}
	}
	if n := s.Count(); n > 0 && s.total[n] > 0 {
		out = append(out, Worst{number.Millis(s.End), 0, float64(s.good[n]) / float64(s.total[n])})
	}
	return out
}

// requestSums counts operations by due time.
func (t *trial) requestSums(b record.Grid, ops record.Ops) sums {
	n := b.Count() + 1
	good, total := make([]int64, n), make([]int64, n)
	for s := range ops.All {
		bin := s.Due / b.Bin
		total[bin]++
		if s.Good(t.Facts.Deadline) {
			good[bin]++
		}
	}
	return newSums(b, good, total)
}

// userTimeSums counts the users' up and total time in nanoseconds, spreading each stretch over the bins
// that it overlaps.
func userTimeSums(b record.Grid, stretches iter.Seq[userStretch]) sums {
	n := b.Count() + 1
	up, all := newBinSpreader(n), newBinSpreader(n)
	for s := range stretches {
		all.add(s.from, s.to, b.Bin)
		if s.up {
			up.add(s.from, s.to, b.Bin)
		}
	}
	return newSums(b, up.bins(b.Bin), all.bins(b.Bin))
}

// A binSpreader adds a stretch to any number of bins in constant time. It records fully covered bins in
// a difference array.
type binSpreader struct {
	part   []int64 // time in partly covered bins
	change []int64 // change from the previous bin in the number of stretches that cover it
}

func newBinSpreader(n int) binSpreader { return binSpreader{make([]int64, n), make([]int64, n)} }

func (d binSpreader) add(from, to, bin time.Duration) {
	i, j := from/bin, to/bin
	if i == j {
		d.part[i] += int64(to - from)
		return
	}
	d.part[i] += int64((i+1)*bin - from)
	d.part[j] += int64(to - j*bin)
	d.change[i+1]++
	d.change[j]--
}

func (d binSpreader) bins(bin time.Duration) []int64 {
	var full int64
	for i := range d.part {
		full += d.change[i]
		d.part[i] += full * int64(bin)
	}
	return d.part
}

// shares returns the availability by kind, by node, and by node during each fault. The last shows which
// side of a partition a client was on.
func (t *trial) shares() []Share {
	b := t.Grid()
	var out []Share
	add := func(s Share, among record.Ops, member func(*bench.Sample) bool) {
		counts := record.CountsOf(among.Where(member), t.Facts.Deadline)
		s.Due = counts.Due
		s.Good = counts.Good
		if s.Due == 0 {
			return
		}
		s.Ratio = float64(s.Good) / float64(s.Due)
		if s.Phase == "" { // without the lead-in, a window that overlaps it would have too few requests
			s.Worst = t.requestSums(b, t.Requests.Where(member)).curve(tableLengths)
		}
		out = append(out, s)
	}
	byNode := func(ops record.Ops, phase string) {
		for n, node := range t.AddressedNodes() {
			add(Share{Node: node, Phase: phase}, ops, func(s *bench.Sample) bool { return t.SentTo(s, n) })
		}
		// Without these, the nodes would seem to have served every request while none could be reached.
		add(Share{Node: bench.UnknownNode, Phase: phase}, ops, func(s *bench.Sample) bool { return t.SentTo(s, bench.NoNode) })
	}
	for kind := bench.Read; kind <= bench.Transact; kind++ {
		add(Share{Kind: kind.String()}, t.Counted, func(s *bench.Sample) bool { return s.Kind == kind })
	}
	byNode(t.Counted, "")
	for _, f := range t.Spans {
		active := t.ActivePeriod(f)
		byNode(t.DueIn(active.From, active.To), fmt.Sprintf("during %d %s", f.Index+1, f.Fault))
	}
	return out
}
