package etcdraft_test

import (
	"testing"

	"nines/adapters/adaptertest"
	"nines/adapters/internal/efforttest"
)

func TestLinkFaults(t *testing.T) {
	efforttest.Primary(t)
	adaptertest.LinkFaults(t, adaptertest.System{Open: open(t, nil)})
}
