package hashiraft_test

import (
	"testing"

	"nines/adapters/adaptertest"
	"nines/adapters/protocol/hashiraft"
	"nines/internal/testenv"
)

func TestLinkFaults(t *testing.T) {
	open, err := hashiraft.Open(hashiraft.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	testenv.Primary(t)
	adaptertest.LinkFaults(t, adaptertest.System{Open: open})
}
