package etcdraft_test

import (
	"testing"

	"nines/adapters/adaptertest"
	"nines/internal/testenv"
)

func TestLinkFaults(t *testing.T) {
	testenv.Primary(t)
	adaptertest.LinkFaults(t, adaptertest.System{Open: open(t, nil)})
}
