package results

import (
	"time"

	"nines/bench"
)

// Elsewhere describes an imported history, one that nines did not record: its source and what it
// contains.
type Elsewhere struct {
	File       string        `json:"file"`
	Format     string        `json:"format"`
	Due        bool          `json:"due"`                   // the file has scheduled send times; otherwise the actual send times are used
	Untimed    bool          `json:"untimed,omitempty"`     // the file has no timestamps, so positions in it are used
	Final      bool          `json:"final,omitempty"`       // the file marks its final reads
	CheckNamed bool          `json:"check_named,omitempty"` // the user chose the consistency check
	Cutoff     time.Duration `json:"cutoff_ns,omitempty"`   // the cutoff for user-uptime; 0 means the default
	Log        *RequestLog   `json:"log,omitempty"`         // set if the file is a request log
	Notes      []string      `json:"notes,omitempty"`       // what had to be inferred
	Names      *bench.Names  `json:"names,omitempty"`       // the file's names for keys, values and sessions; a summary keeps only the clock

	// Labels are the names under which a request log groups its requests, such as URLs. [bench.Sample.Label]
	// refers to them. A request without a label has the name "".
	Labels []string `json:"labels,omitempty"`
	// Guessed names the methods or labels of which it is not known whether they read or write. "" stands for the
	// requests that have neither. [bench.Sample.Guess] refers to them.
	Guessed []string `json:"guessed,omitempty"`
}

// RequestLog describes the log of a load testing tool, which has no keys or values.
type RequestLog struct {
	// Precision is the unit to which the timestamps were rounded, or 0 if they are fine enough. The
	// samples that share a timestamp are spread evenly over that unit.
	Precision     time.Duration `json:"precision_ns,omitempty"`
	StampsEnd     bool          `json:"stamps_end,omitempty"`     // a timestamp is the end of its request, not the start
	OmitsFailures bool          `json:"omits_failures,omitempty"` // requests without a response are missing
	// OwnZero means that the times count from the start of the test, so the time before the first row is part of it.
	OwnZero bool `json:"own_zero,omitempty"`
	// EndsEarly means that the log shows a reason to end before its test did, such as a cut in the file. The time after
	// its last row is then unobserved, even if it omits failures.
	EndsEarly bool `json:"ends_early,omitempty"`
	// Missing is the number of requests that may have failed, and have no sample: invalid lines, and
	// requests that may have been waiting when the log ended.
	Missing int `json:"missing,omitempty"`
	// MissingLast is how many of those are the last rows of the log, and have a valid timestamp.
	MissingLast int `json:"missing_last,omitempty"`
	// FailedChecks is the number of failed checks of the test script that no failed request explains.
	FailedChecks int `json:"failed_checks,omitempty"`
	// DefaultDeadline means that the user named no latency SLO, so that Facts.Deadline is only the default.
	DefaultDeadline bool `json:"default_deadline,omitempty"`
	// DefaultPeriod means that the user named no measured period, so that it ends where the log does.
	DefaultPeriod bool `json:"default_period,omitempty"`
}

// EndUnknown reports whether the test may have gone on for any time after the measured period. If failures have no rows,
// a service that died for good leaves the same log as a shorter test.
func (l *RequestLog) EndUnknown() bool { return l.DefaultPeriod && (l.OmitsFailures || l.EndsEarly) }

// OmitsFailures reports whether the history is a request log from which failed requests are missing.
func (f *Facts) OmitsFailures() bool {
	return f.Elsewhere != nil && f.Elsewhere.Log != nil && f.Elsewhere.Log.OmitsFailures
}
