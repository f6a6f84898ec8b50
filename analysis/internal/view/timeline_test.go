package view

import (
	"math/rand/v2"
	"testing"

	"nines/analysis"
)

func TestTimelineOfFewRequestsIsNotMostlySpikes(t *testing.T) {
	const rate, seconds = 10, 120
	trial := &analysis.Summary{BinMS: 100, Timeline: make([]analysis.Bin, 10*seconds)}
	random := rand.New(rand.NewPCG(1, 1))
	for trial.Counts.Due < rate*seconds {
		trial.Timeline[random.IntN(len(trial.Timeline))].Due++
		trial.Counts.Due++
	}
	points, _ := Timeline(trial, 600)
	spikes := 0
	for _, p := range points {
		if p.Due < 0.5*rate || p.Due > 1.5*rate {
			spikes++
		}
	}
	if len(points) < seconds/2 || spikes > len(points)/10 {
		t.Errorf("%d of %d points are off by over half", spikes, len(points))
	}
}
