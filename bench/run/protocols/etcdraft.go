//go:build !nines_no_etcdraft

package protocols

import (
	"nines/adapters/protocol/etcdraft"
	"nines/adapters/system"
)

func etcdLibrary() []system.System { return []system.System{etcdraft.System()} }
