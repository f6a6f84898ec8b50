package analysis

import "encoding/json"

// The metrics below are float64 in memory, with NaN for a missing value. JSON has no NaN, so they are
// encoded as [MS]. They are embedded less deeply than the original fields of the same name, and
// therefore shadow them.

type summaryMetrics struct {
	Throughput           MS `json:"throughput_ops_s"`
	Goodput              MS `json:"goodput_ops_s"`
	SuccessRatio         MS `json:"success_ratio"`
	IntervalAvailability MS `json:"interval_availability"`
	UserUptime           MS `json:"user_uptime"`
}

type plainSummary Summary

type deepSummary struct{ *plainSummary }

type summaryJSON struct {
	deepSummary
	summaryMetrics
}

// MarshalJSON writes missing values as null.
func (s Summary) MarshalJSON() ([]byte, error) {
	return json.Marshal(summaryJSON{deepSummary{(*plainSummary)(&s)}, summaryMetrics{
		MS(s.Throughput), MS(s.Goodput), MS(s.SuccessRatio), MS(s.IntervalAvailability), MS(s.UserUptime),
	}})
}

// UnmarshalJSON reads what MarshalJSON writes.
func (s *Summary) UnmarshalJSON(b []byte) error {
	v := summaryJSON{deepSummary: deepSummary{(*plainSummary)(s)}}
	if err := json.Unmarshal(b, &v); err != nil {
		return err
	}
	f := v.summaryMetrics
	s.Throughput, s.Goodput = float64(f.Throughput), float64(f.Goodput)
	s.SuccessRatio, s.IntervalAvailability = float64(f.SuccessRatio), float64(f.IntervalAvailability)
	s.UserUptime = float64(f.UserUptime)
	return nil
}
