// Package raftkv is an ordinary replicated key-value service: hashicorp/raft on its own network transport, with an
// HTTP API. It imports nothing from nines. Its tests show how to use package servicetest.
package raftkv

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// The ports of a node.
const (
	RaftPort = ":7000"
	HTTPPort = ":8080"
)

// timeout bounds a request to another node, and the wait for room in the leader's queue.
const timeout = 2 * time.Second

// Config configures a node. In production, Listen is net.Listen and Dial is the DialContext of a net.Dialer.
type Config struct {
	Name   string
	Peers  []string // the host names of all nodes
	Dir    string
	Log    io.Writer
	Listen func(network, address string) (net.Listener, error)
	Dial   func(ctx context.Context, network, address string) (net.Conn, error)

	// These are planted bugs, for trying a fault search.
	StaleReads bool // the leader answers a read from its own state, which may be behind
	EarlyAck   bool // the leader acknowledges a write before it is committed
}

// A Server is a running node.
type Server struct {
	config Config
	state  *state
	raft   *raft.Raft
	closes []func() error // in the order of opening
}

// Start starts a node. On an empty directory, it forms a new cluster with its peers.
func Start(c Config) (*Server, error) {
	s := &Server{config: c, state: &state{values: make(map[string]string)}}
	err := s.startRaft()
	if err == nil {
		err = s.startHTTP()
	}
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

func (s *Server) startRaft() error {
	c := s.config
	logger := hclog.New(&hclog.LoggerOptions{Output: c.Log})
	store, err := openStore(filepath.Join(c.Dir, "journal"))
	if err != nil {
		return err
	}
	s.closes = append(s.closes, store.Close)
	snapshots, err := raft.NewFileSnapshotStore(c.Dir, 1, c.Log)
	if err != nil {
		return err
	}
	listener, err := c.Listen("tcp", RaftPort)
	if err != nil {
		return err
	}
	transport := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: streams{listener, c}, MaxPool: 3, Timeout: timeout, Logger: logger,
		MaxRPCsInFlight: 1, // the transport's pipeline can deadlock
	})
	s.closes = append(s.closes, transport.Close)
	options := raft.DefaultConfig()
	options.LocalID, options.Logger = raft.ServerID(c.Name), logger
	if s.raft, err = raft.NewRaft(options, s.state, store, store, snapshots, transport); err != nil {
		return err
	}
	s.closes = append(s.closes, func() error { return s.raft.Shutdown().Error() })
	var members raft.Configuration
	for _, peer := range c.Peers {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(peer), Address: raft.ServerAddress(peer + RaftPort)})
	}
	if err := s.raft.BootstrapCluster(members).Error(); !errors.Is(err, raft.ErrCantBootstrap) {
		return err
	}
	return nil
}

// streams implements [raft.StreamLayer].
type streams struct {
	net.Listener
	config Config
}

func (s streams) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return s.config.Dial(ctx, "tcp", string(address))
}

func (s *Server) startHTTP() error {
	listener, err := s.config.Listen("tcp", HTTPPort)
	if err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /kv/{key}", s.get)
	mux.HandleFunc("PUT /kv/{key}", s.put)
	server := &http.Server{Handler: mux}
	go server.Serve(listener)
	s.closes = append(s.closes, server.Close)
	return nil
}

// IsLeader reports whether the node considers itself the leader.
func (s *Server) IsLeader() bool { return s.raft.State() == raft.Leader }

// Close stops the node.
func (s *Server) Close() (err error) {
	for _, closeOne := range slices.Backward(s.closes) {
		err = errors.Join(err, closeOne())
	}
	return err
}

// get responds with the value, which is empty if the key does not exist.
func (s *Server) get(w http.ResponseWriter, r *http.Request) {
	key := r.PathValue("key")
	if s.config.StaleReads && s.IsLeader() || s.commit(w, command{}) { // a commit proves that the state is current
		io.WriteString(w, s.state.get(key))
	}
}

func (s *Server) put(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	s.commit(w, command{Key: r.PathValue("key"), Value: string(value)})
}

// commit waits until a command is applied, or responds with an error. Status 421 means that it had no effect.
func (s *Server) commit(w http.ResponseWriter, c command) bool {
	if !s.IsLeader() {
		http.Error(w, "not the leader", http.StatusMisdirectedRequest)
		return false
	}
	data, _ := json.Marshal(c) // strings can always be encoded
	future := s.raft.Apply(data, timeout)
	if s.config.EarlyAck && c.Key != "" {
		return true
	}
	if err := future.Error(); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return false
	}
	return true
}
