package record

import (
	"path/filepath"
	"time"

	"nines/bench"
	"nines/results"
)

// A LeadIn is the time before the first fault that a later part of a trial repeats on its fresh cluster. A trial in one
// piece does not have that time, so its requests count toward no value of the whole part, like those of the warm-up.
// Otherwise a system would look better for each failover that cost it a new cluster. They still give the part's
// baseline, and an outage among them is still downtime.
type LeadIn struct {
	End   time.Duration // 0 if there is no lead-in
	fault time.Duration // when the first episode began
}

// leadIn ends where the random delay of the first episode begins, because that delay also precedes the episode in a
// trial in one piece.
func (in *Input) leadIn() LeadIn {
	injected := spans(in.Faults, in.Facts.Duration)
	if results.PartNumber(&in.Facts) == 1 || len(injected) == 0 || injected[0].Begins() >= in.Facts.Duration {
		return LeadIn{}
	}
	fault := injected[0].Begins()
	return LeadIn{End: max(0, fault-in.Facts.Episodes.Delay), fault: fault}
}

// Has reports whether a request belongs to the lead-in. One that the fault found in flight does not.
func (l LeadIn) Has(s *bench.Sample) bool { return s.Due < l.End && s.Done <= l.fault }

// counted leaves out the requests of the lead-in.
func (in *Input) counted(requests Ops) Ops {
	leadIn := in.leadIn()
	if leadIn.End == 0 {
		return requests
	}
	return requests.Where(func(s *bench.Sample) bool { return !leadIn.Has(s) })
}

// CountedRequests returns [Load.Counted] of a trial that nines ran, without the cost of a [Load].
func CountedRequests(in *Input) Ops {
	return in.counted(Select(in, func(s *bench.Sample) bool { return s.Class == bench.Main }).DueIn(0, in.Facts.Duration))
}

// ReadParts returns the counted requests in the parts of a trial, as if their measured periods had followed each
// other without a pause or a [LeadIn]. It leaves out the probes, the faults and the events.
func ReadParts(dirs []string) (*Load, error) {
	in := Input{packed: &packed{}}
	var elapsed time.Duration
	for _, dir := range dirs {
		part, err := results.ReadTrial(dir)
		if err != nil {
			return nil, err
		}
		each := func(do func([]bench.Sample) error) error {
			return results.EachSamples(filepath.Join(dir, results.SamplesFile), do)
		}
		leadIn := (&Input{Facts: part.Facts, Faults: part.Faults}).leadIn()
		elapsed -= leadIn.End
		err = in.keep(each, func(s *bench.Sample) bool {
			if s.Class != bench.Main || s.Due < 0 || s.Due >= part.Facts.Duration || leadIn.Has(s) {
				return false
			}
			for _, at := range []*time.Duration{&s.Due, &s.Sent, &s.Done} {
				if *at != bench.Never {
					*at += elapsed
				}
			}
			in.packed.file.Operations++
			return true
		})
		if err != nil {
			return nil, err
		}
		in.Facts = part.Facts
		elapsed += part.Facts.Duration
	}
	in.Facts.Duration = elapsed
	return NewLoad(New(in)), nil
}
