package threshold

import (
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
)

// rollingRestart has two outages of 1 s, in each of which 100 requests fail.
func rollingRestart() record.Input {
	outages := []record.Period{recordtest.Sec(2.1, 3.1), recordtest.Sec(8.1, 9.1)}
	return recordtest.Maintained(outages, recordtest.Restarts(2, "n1", "n2", "n3"))
}

func TestThresholdsOfAnOperation(t *testing.T) {
	wantStatuses(t, analyzed(rollingRestart()), map[string]Status{
		"write_downtime < 2.2s":                                   Pass,
		"write_downtime < 1.5s":                                   Fail,
		"failed_requests = 200":                                   Pass,
		"operation_duration < 10s":                                Pass,
		"operation_duration < 8s":                                 Fail,
		"full_redundancy < 1m":                                    Inconclusive,
		"leader_changes(fault=restart(rolling, graceful)) = 0":    Pass,
		"failed_requests(fault=restart(rolling, graceful)) < 200": Fail,
	})
}

func TestUnfinishedOperationPassesNoThreshold(t *testing.T) {
	const exited = "n3 exited (exit status 2)"
	for name, c := range map[string]struct {
		change func(*bench.Interval, *bench.Operation)
		want   Status
	}{
		"expired": {func(_ *bench.Interval, o *bench.Operation) { o.Unfinished, o.Expired = "time ran out", true }, Inconclusive},
		"late":    {func(_ *bench.Interval, o *bench.Operation) { o.Steps[8].End = time.Minute }, Inconclusive},
		"failed":  {func(_ *bench.Interval, o *bench.Operation) { o.Unfinished = exited }, Fail},
		"failed, and not healed": {func(f *bench.Interval, o *bench.Operation) {
			o.Unfinished, f.Evidence, f.Error = exited, "", "healing: no quorum"
		}, Fail},
	} {
		t.Run(name, func(t *testing.T) {
			in := rollingRestart()
			c.change(&in.Faults[0], &in.Faults[0].Operations[0])
			wantStatuses(t, analyzed(in), map[string]Status{
				"write_downtime < 5s":         c.want,
				"median(write_downtime) < 5s": c.want,
				"operation_duration < 10m":    c.want,
				"error_rate < 50%":            c.want,
				"throughput > 1":              c.want,
				"outcome = recovered":         c.want,
				"verdict = ok":                c.want,
				"write_downtime < 1.5s":       Fail,
				"failed_requests < 100":       Fail,
			})
		})
	}
}

func TestErrorOfNinesIsNoFailedOperation(t *testing.T) {
	in := rollingRestart()
	in.Faults[0].Operations[0].Unfinished = "kill n3: no permission"
	in.Faults[0].Error = "healing: kill n3: no permission"
	wantStatuses(t, analyzed(in), map[string]Status{"write_downtime < 5s": Inconclusive, "error_rate < 50%": Inconclusive})
}

func TestNextFaultHidesNoDowntimeOfAnOperation(t *testing.T) {
	in := rollingRestart()
	recordtest.Crash(&in, "n1", recordtest.Sec(6, 7))
	wantStatuses(t, analyzed(in), map[string]Status{"write_downtime < 1.5s": Inconclusive, "write_downtime < 2.2s": Pass})
}
