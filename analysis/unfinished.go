package analysis

import (
	"slices"

	"nines/analysis/internal/downtime"
	"nines/analysis/internal/record"
	"nines/results/measure/unfinished"
)

// UnfinishedRequests returns how [Trial] counts each request that nines skipped or canceled, or sent while it could
// not observe the system. As the Unfinished of a history's facts, they become part of its exported CSV.
func UnfinishedRequests(dir string) (unfinished.Requests, error) {
	in, err := record.ReadPacked(dir, Thinning{}, nil, record.PackAbove)
	if err != nil {
		return nil, err
	}
	trial := record.New(in)
	fates, _ := checkHistory(trial) // a lost write can lengthen an outage
	load := record.NewLoad(trial)
	probes := downtime.Measure(load, fates.LostAfterFault)
	all := slices.Concat(load.ClassifyUnfinished(probes.InOutage), load.Unwatched())
	all.Sort()
	return all, nil
}
