package main

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// A Request is a read or a write. Package rpc needs it exported.
type Request struct {
	Key, Value string
	Write      bool
}

type server struct {
	self     string
	raft     *raft.Raft
	state    state
	peers    sync.Map      // *peer by host
	caughtUp atomic.Uint64 // the last term in which this node, as the leader, had applied all earlier entries
}

func (s *server) handleLeader(w http.ResponseWriter, _ *http.Request) {
	address, _ := s.raft.LeaderWithID()
	fmt.Fprintf(w, "leader=%s term=%d", address, s.raft.CurrentTerm())
}

func (s *server) handleKey(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	request := Request{Key: r.PathValue("key"), Value: string(body), Write: r.Method == http.MethodPut}
	var value string
	switch _, leader := s.raft.LeaderWithID(); string(leader) {
	case "":
		http.Error(w, "no leader", http.StatusServiceUnavailable)
		return
	case s.self:
		err = s.Execute(request, &value)
	default:
		p, _ := s.peers.LoadOrStore(leader, &peer{host: string(leader)})
		err = p.(*peer).forward(request, &value)
	}
	switch {
	case err != nil:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	case !request.Write && value == "":
		w.WriteHeader(http.StatusNotFound)
	default:
		fmt.Fprint(w, value)
	}
}

// Execute performs a request on the leader. Every read calls VerifyLeader.
func (s *server) Execute(r Request, value *string) error {
	if r.Write {
		return s.raft.Apply([]byte(r.Key+separator+r.Value), timeout).Error()
	}
	if term := s.raft.CurrentTerm(); s.caughtUp.Load() != term {
		if err := s.raft.Barrier(timeout).Error(); err != nil {
			return err
		}
		s.caughtUp.Store(term)
	}
	if err := s.raft.VerifyLeader().Error(); err != nil {
		return err
	}
	if v, ok := s.state.values.Load(r.Key); ok {
		*value = v.(string)
	}
	return nil
}

// separator ends the key in a log entry.
const separator = "\x00"

// state implements [raft.FSM].
type state struct{ values sync.Map }

func (s *state) Apply(l *raft.Log) any {
	key, value, _ := strings.Cut(string(l.Data), separator)
	s.values.Store(key, value)
	return nil
}

func (s *state) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.ErrUnsupported }
func (s *state) Restore(io.ReadCloser) error         { return errors.ErrUnsupported }
