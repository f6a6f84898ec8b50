package analysis

import (
	"errors"
	"io/fs"
	"path/filepath"

	"nines/analysis/internal/availability"
	"nines/analysis/internal/record"
	"nines/analysis/internal/speed"
	"nines/results"
)

// AllParts describes the workload's requests in all parts of a trial. It has what the summaries of the parts cannot tell
// about the whole trial: its percentiles and its worst windows. The fields are those of the same name in [Summary].
type AllParts struct {
	Response    Quantiles        `json:"response"`
	Service     Quantiles        `json:"service"`
	Lag         Quantiles        `json:"lag"`
	Independent []Independent    `json:"independent"`
	ByRegion    []AllPartsRegion `json:"by_region,omitempty"`
	Windows     Windows          `json:"windows"`
}

// An AllPartsRegion has the response times of the clients in one region.
type AllPartsRegion struct {
	Region   string    `json:"region"`
	Response Quantiles `json:"response"`
}

// requestsOfParts measures the trial whose last part is in dir and has the facts f. The earlier parts must be beside it. The
// result is nil for any other part, for a trial that has only one, and if the records of a part have been removed.
func requestsOfParts(dir string, f *results.Facts) (*AllParts, error) {
	if results.IsWholeTrial(f) || !results.IsLastPart(f) {
		return nil, nil
	}
	var dirs []string
	for part := 1; part < results.PartNumber(f); part++ {
		dirs = append(dirs, filepath.Join(dir, "..", results.PartName(results.TrialOfPart(f), part)))
	}
	load, err := record.ReadParts(append(dirs, dir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	latency := speed.Percentiles(load)
	var regions []AllPartsRegion
	for _, r := range latency.ByRegion {
		regions = append(regions, AllPartsRegion{Region: r.Region, Response: r.Response})
	}
	return &AllParts{
		Response:    latency.Response,
		Service:     latency.Service,
		Lag:         latency.Lag,
		Independent: latency.Independent,
		ByRegion:    regions,
		Windows:     availability.WorstWindows(load),
	}, nil
}
