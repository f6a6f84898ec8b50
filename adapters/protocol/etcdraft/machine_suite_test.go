package etcdraft_test

import (
	"testing"

	"nines/adapters/adaptertest"
	"nines/adapters/replica/step"
	"nines/internal/testenv"
)

// Running the conformance suite on the step machine tests both the machine and its driver.
func TestDriven(t *testing.T) {
	if testing.Short() {
		t.Skip("adds no coverage for the race detector")
	}
	testenv.Variant(t)
	adaptertest.Run(t, adaptertest.System{Open: step.Open(newMachine(t, nil)), Nodes: 3, Txns: true})
}
