package results

import "time"

// Search holds the parameters of a saturation search, which finds each system's knee (its maximum
// sustainable throughput). Each trial of a search depends on the results of earlier ones.
type Search struct {
	SLO         time.Duration `json:"slo_p99_ns"`     // upper limit for the p99 response time
	Step        float64       `json:"step"`           // precision: the final relative distance between a sustained and a failed rate
	Confirm     int           `json:"confirm"`        // maximum number of trials to confirm a knee
	Hold        int           `json:"hold,omitempty"` // how many confirmation trials must pass; 0 in older searches, which ran all and allowed one failure
	MinRate     float64       `json:"min_rate_ops_s"` // lowest open-loop rate; it gives enough operations for a p99
	MaxRate     float64       `json:"max_rate_ops_s"` // highest open-loop rate
	MaxSessions int           `json:"max_sessions"`   // most sessions in the closed loop

	// Trials is the number of open-loop trials of each system. It is 0 in older searches, which bisected
	// the rate. Only those use Confirm and Hold.
	Trials int `json:"trials,omitempty"`
	// TimeLimit ends the search of a system early. 0 means no limit.
	TimeLimit time.Duration `json:"time_limit_ns,omitempty"`
}
