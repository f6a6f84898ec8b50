// Command stockraft is a key-value server on hashicorp/raft with the library's default timing and its own TCP
// transport. It is the real counterpart of the in-process system hashiraft, and deliberately shares no code with it.
// It takes no snapshots, so it suits only short runs.
//
// Usage:
//
//	stockraft SELF HOST...
package main

import (
	"errors"
	"log"
	"math"
	"net"
	"net/http"
	"net/rpc"
	"os"
	"time"

	"github.com/hashicorp/raft"
)

// The ports, as in stockraft.yaml.
const (
	raftPort    = "28300"
	forwardPort = "28400"
	clientPort  = "28500"
)

// The library has no defaults for these.
const (
	pooledConnections = 3
	timeout           = 10 * time.Second
)

func main() {
	if len(os.Args) < 3 {
		log.Fatal("usage: stockraft SELF HOST...")
	}
	log.Fatal(serve(os.Args[1], os.Args[2:]))
}

func serve(self string, hosts []string) error {
	s := &server{self: self}
	var err error
	if s.raft, err = startRaft(self, hosts, &s.state); err != nil {
		return err
	}
	if err := rpc.RegisterName("Leader", s); err != nil {
		return err
	}
	forwarded, err := net.Listen("tcp", net.JoinHostPort(self, forwardPort))
	if err != nil {
		return err
	}
	go rpc.Accept(forwarded)
	mux := http.NewServeMux()
	mux.HandleFunc("/leader", s.handleLeader)
	mux.HandleFunc("/kv/{key...}", s.handleKey)
	return http.ListenAndServe(net.JoinHostPort(self, clientPort), mux)
}

func startRaft(self string, hosts []string, state raft.FSM) (*raft.Raft, error) {
	disk, err := openStore("log")
	if err != nil {
		return nil, err
	}
	transport, err := raft.NewTCPTransport(net.JoinHostPort(self, raftPort), nil, pooledConnections, timeout, os.Stderr)
	if err != nil {
		return nil, err
	}
	conf := raft.DefaultConfig()
	conf.LocalID = raft.ServerID(self)
	conf.SnapshotThreshold = math.MaxUint64
	conf.BatchApplyCh = true
	r, err := raft.NewRaft(conf, state, disk, disk, raft.NewInmemSnapshotStore(), transport)
	if err != nil {
		return nil, err
	}
	var members raft.Configuration
	for _, host := range hosts {
		address := raft.ServerAddress(net.JoinHostPort(host, raftPort))
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(host), Address: address})
	}
	err = r.BootstrapCluster(members).Error()
	if errors.Is(err, raft.ErrCantBootstrap) { // the node has restarted
		return r, nil
	}
	return r, err
}
