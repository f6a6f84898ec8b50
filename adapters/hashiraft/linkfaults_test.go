package hashiraft_test

import (
	"testing"

	"nines/adapters/adaptertest"
	"nines/adapters/hashiraft"
	"nines/adapters/internal/efforttest"
)

func TestLinkFaults(t *testing.T) {
	open, err := hashiraft.Open(hashiraft.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	efforttest.Primary(t)
	adaptertest.LinkFaults(t, adaptertest.System{Open: open})
}
