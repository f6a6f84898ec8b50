package sysfile

import (
	"nines/adapters/host"
	"nines/adapters/server/internal/maelstrom"
	"nines/bench"
)

const maelstromProtocol = "maelstrom"

// IsMaelstrom reports whether the nodes speak Maelstrom's protocol on standard input and output. They can
// then run only on this machine.
func (f *File) IsMaelstrom() bool { return f.Client.Protocol == maelstromProtocol }

// WrapStart starts the cluster with start. Maelstrom nodes also get a network.
func (s *Server) WrapStart(w host.World, start func(host.World) (bench.Cluster, error)) (bench.Cluster, error) {
	if c, ok := s.client.(*maelstrom.Client); ok {
		return c.Start(w, s.file.Leader == nil, start)
	}
	return start(w)
}
