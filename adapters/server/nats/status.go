package nats

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"nines/adapters/host"
	"nines/bench"
)

// A streamDetail is a stream in the response of the /jsz monitoring endpoint.
type streamDetail struct {
	Name    string
	Cluster struct {
		Leader   string
		Replicas []streamReplica // the other replicas
	}
	State struct {
		Last uint64 `json:"last_seq"`
	}
}

type streamReplica struct {
	Name    string
	Current bool
}

// Status implements [nines/adapters/server.Server]. The leader is the leader of the bucket's stream.
// NATS does not expose terms, and an isolated leader claims leadership for another ten seconds, so terms
// are inferred.
func (s *Server) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	stream, err := s.streamAt(ctx, at)
	if err != nil || stream == nil {
		return bench.Status{Up: err == nil}, err
	}
	out := bench.Status{Up: true, Applied: stream.State.Last, Committed: stream.State.Last}
	leads := ""
	switch {
	case s.alone.Load(): // a single node is its own leader
		leads = at.Name
	case len(stream.Cluster.Replicas) > 0: // a restarted node lists no replicas until it has found its peers
		leads = stream.Cluster.Leader
	}
	leader, term := s.reigns.Says(at.Name, leads == at.Name)
	if leads != "" {
		out.Leader, out.Term, out.LeaderInferred = leader, term, leader != leads
	}
	return out, nil
}

// streamAt returns a node's state of the workload's stream, or nil if it does not have the stream.
func (s *Server) streamAt(ctx context.Context, at host.Place) (*streamDetail, error) {
	var jsz struct {
		Accounts []struct {
			Streams []streamDetail `json:"stream_detail"`
		} `json:"account_details"`
	}
	if err := s.getJSON(ctx, at, "/jsz?accounts=true&streams=true", &jsz); err != nil {
		return nil, err
	}
	for _, a := range jsz.Accounts {
		for _, stream := range a.Streams {
			if stream.Name == streamFor(bucket, s.messages) {
				return &stream, nil
			}
		}
	}
	return nil, nil
}

// getJSON decodes the response of a monitoring endpoint.
func (s *Server) getJSON(ctx context.Context, at host.Place, path string, into any) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+at.ClientAt(MonitoringPort)+path, nil)
	if err != nil {
		return err
	}
	got, err := s.monitor.Do(r)
	if err != nil {
		return err
	}
	defer got.Body.Close()
	if got.StatusCode != http.StatusOK {
		reason, _ := io.ReadAll(io.LimitReader(got.Body, 200)) // the status is enough if this fails
		return fmt.Errorf("node %s responded with %s: %s", at.Name, got.Status, strings.TrimSpace(string(reason)))
	}
	if err := json.NewDecoder(got.Body).Decode(into); err != nil {
		return fmt.Errorf("parse the JetStream status of node %s: %w", at.Name, err)
	}
	return nil
}
