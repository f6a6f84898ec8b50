//go:build !nines_no_hashiraft

package protocols

import (
	"nines/adapters/protocol/hashiraft"
	"nines/adapters/system"
)

func hashicorpLibrary() []system.System { return []system.System{hashiraft.System()} }
