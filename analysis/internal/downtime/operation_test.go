package downtime

import (
	"math"
	"testing"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
)

// wantCosts checks the downtime of every step of an episode, in seconds by its index, and that the costs add up.
func wantCosts(t *testing.T, e *Episode, want map[int]float64) {
	t.Helper()
	total, index := *e.OutsideSteps, 0
	for _, o := range e.Operations {
		var sum OperationCost
		for _, s := range o.Steps {
			if !(math.Abs(float64(s.Downtime)-1000*want[index]) <= 60) {
				t.Errorf("step %d (%s %v): %v ms of downtime, want %v s", index, s.Action, s.Nodes, s.Downtime, want[index])
			}
			sum.Downtime += s.Downtime
			sum.FailedRequests += s.FailedRequests
			index++
		}
		if sum.Downtime != o.Downtime || sum.FailedRequests != o.FailedRequests {
			t.Errorf("the steps add up to %+v, but the operation has %+v", sum, o.OperationCost)
		}
		total.Downtime += o.Downtime
		total.FailedRequests += o.FailedRequests
	}
	if math.Abs(float64(total.Downtime-e.OutWrites.Total)) > 1e-6 || uint64(total.FailedRequests) != e.Requests.Due-e.Requests.OK {
		t.Errorf("the costs add up to %+v, but the episode has %v ms and %+v", total, e.OutWrites.Total, e.Requests)
	}
}

func TestOutagesAreChargedToTheStepThatBeganThem(t *testing.T) {
	outages := []record.Period{
		recordtest.Sec(2.1, 3.1),   // it lasts through start and ready
		recordtest.Sec(4.995, 5.3), // it appears to begin just before the second stop
		recordtest.Sec(9.5, 10),    // a node that rejoins causes it
		recordtest.Sec(15, 15.2),   // after the last step
	}
	e := &analyze(recordtest.Maintained(outages, recordtest.Restarts(2, "n1", "n2", "n3"))).Episodes[0]
	wantCosts(t, e, map[int]float64{0: 1, 3: 0.3, 8: 0.5})
	o := &e.Operations[0]
	if o.Steps[0].FailedRequests != 100 || e.OutsideSteps.FailedRequests != 20 {
		t.Errorf("%d requests failed in the first step and %d outside the steps", o.Steps[0].FailedRequests, e.OutsideSteps.FailedRequests)
	}
	if o.Status != OperationFinished || e.Partial() || o.Duration != 9000 || !math.IsNaN(float64(o.Redundancy)) || !o.Steps[0].Leader || o.Steps[3].Leader {
		t.Errorf("got %+v", o)
	}
}

func TestSeveralOperationsShareAnEpisode(t *testing.T) {
	replacement := bench.Operation{
		Fault: "replace(n2)",
		Steps: []bench.OperationStep{
			recordtest.Step("switchover", "n2", 9, 10),
			recordtest.Step("remove", "n2", 10, 11),
			recordtest.Step("catch-up", "n2", 11.2, 13),
		},
		Triggered: &bench.TriggeredFault{Fault: "crash(leader)", Step: 2, Start: recordtest.Seconds(11.1), End: 14 * time.Second},
	}
	in := recordtest.Maintained([]record.Period{recordtest.Sec(2, 3), recordtest.Sec(11.1, 12.6), recordtest.Sec(13.5, 13.8)}, recordtest.Restarts(2, "n1"), replacement)
	in.Events = append(in.Events, recordtest.Elected(3*time.Second, "n2", 2)...)
	in.Events = append(in.Events, recordtest.Elected(10*time.Second, "n3", 3)...)
	in.Events = append(in.Events, recordtest.Elected(12*time.Second, "n1", 4)...)
	e := &analyze(in).Episodes[0]
	wantCosts(t, e, map[int]float64{0: 1, 5: 1.8})
	first, second := &e.Operations[0], &e.Operations[1]
	if *first.Changes != 1 || *second.Changes != 2 || second.Redundancy != 4000 || second.Steps[2].Triggered == "" {
		t.Errorf("got %+v", e.Operations)
	}
}

func TestOperationOverShards(t *testing.T) {
	in := recordtest.Cluster{Shards: 2, Routed: true, Duration: 20 * time.Second, Down: map[int][]record.Period{
		0: {recordtest.Sec(2.1, 3.3)},
		1: {recordtest.Sec(8.1, 9.1), recordtest.Sec(11.1, 12.1)},
	}}.Input()
	recordtest.Maintain(&in, recordtest.Restarts(2, "n1", "n2", "n3", "n4"))
	e := &analyze(in).Episodes[0]
	wantCosts(t, e, map[int]float64{6: 1, 9: 1})
	if got := e.Operations[0].Steps[0].OtherShards; math.Abs(float64(got-number.MS(1200))) > 60 {
		t.Errorf("the first stop cost its shard %v ms", got)
	}
}
