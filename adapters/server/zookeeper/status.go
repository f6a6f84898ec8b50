package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"nines/adapters/host"
	"nines/bench"
)

// Status implements [nines/adapters/server.Server] with the srvr command. Followers do not name the
// leader, so it is inferred from the nodes' modes.
func (s *Server) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	if _, err := s.conn(at); err != nil { // connect before the first session needs it
		return bench.Status{}, err
	}
	text, err := s.srvr(ctx, at.ClientAt(Port))
	if err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.leader == at.Name {
			s.leader = ""
		}
		return bench.Status{}, err
	}
	mode, id := "", uint64(0)
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		switch name {
		case "Mode":
			mode = value
		case "Zxid":
			if id, err = strconv.ParseUint(strings.TrimPrefix(value, "0x"), 16, 64); err != nil {
				return bench.Status{}, fmt.Errorf("node %s reported an invalid Zxid %s: %w", at.Name, value, err)
			}
		}
	}
	out := bench.Status{Up: true}
	if mode == "" { // the node has no quorum and is not serving
		s.reigns.Says(at.Name, false)
		return out, nil
	}
	out.Leader, out.Term = s.leaderAccordingTo(at.Name, mode, id>>32)
	out.LeaderInferred = out.Leader == "" // a node that serves has a leader, but does not name it
	if mode != "leader" {
		// A follower serves only after it has synchronized with the leader. Until the first write of the epoch, it
		// still has the Zxid of an earlier one, whereas the leader has the first of the new one.
		id = max(id, s.epochStart())
	}
	out.Applied, out.Committed = id, id
	return out, nil
}

// epochStart returns the Zxid with which the latest known leader began.
func (s *Server) epochStart() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.epoch << 32
}

// leaderAccordingTo returns the leader and the term after a response of a node that serves. Behind a load balancer,
// each response may come from another server. An epoch has only one leader, so within it no mode means an election.
func (s *Server) leaderAccordingTo(node, mode string, epoch uint64) (leader string, term uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case mode == "standalone":
		return s.reigns.Says(node, true)
	case epoch <= s.epoch && mode != "leader" && node == s.leader && s.reigns.Leads(node):
		// Until the first write of an epoch, a follower has the Zxid of an earlier one.
		return s.reigns.Says(node, true)
	case epoch == s.epoch && s.reigns.Leads(s.leader):
		return s.reigns.Says(node, node == s.leader)
	case mode == "leader" && (epoch > s.epoch || !s.reigns.Leads(s.leader)):
		s.leader = node
		s.epoch = epoch
	}
	return s.reigns.Says(node, mode == "leader")
}

// srvr sends the four-letter command srvr and reads the response until the server closes the connection.
func (s *Server) srvr(ctx context.Context, address string) (string, error) {
	c, err := s.dial(ctx, "tcp", address)
	if err != nil {
		return "", err
	}
	defer c.Close()
	stop := context.AfterFunc(ctx, func() { _ = c.SetDeadline(time.Now()) })
	defer stop()
	if _, err := io.WriteString(c, "srvr"); err != nil {
		return "", err
	}
	text, err := io.ReadAll(c)
	if err == nil && len(text) == 0 {
		err = errors.New("empty response to srvr")
	}
	return string(text), err
}
