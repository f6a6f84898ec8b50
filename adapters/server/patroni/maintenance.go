package patroni

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"nines/adapters/host"
)

// checkTimeout limits one check of a node, which may be paused or isolated.
const checkTimeout = 2 * time.Second

// NodeReady returns an error unless the node's Patroni responds to GET /readiness with 200. A standby then runs,
// but need not stream yet.
func (s *Server) NodeReady(ctx context.Context, at host.Place) error {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	resp, err := callREST(ctx, http.MethodGet, at, "/readiness", nil)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("GET /readiness of %s: %s", at.Name, resp.Status)
	}
	return nil
}

// replicationQuery returns whether a node is a standby, the standbys that stream from it, and the synchronous ones
// among them.
const replicationQuery = `select pg_is_in_recovery(), array_agg(application_name),
	array_agg(application_name) filter (where sync_state in ('sync', 'quorum'))
	from pg_stat_replication where state = 'streaming'`

// NodeCaughtUp returns an error unless the node is the primary or streams from it. With synchronous replication,
// there must also be a standby that Patroni would promote.
func (s *Server) NodeCaughtUp(ctx context.Context, at host.Place, all []host.Place) error {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	n, err := s.node(at)
	if err != nil {
		return err
	}
	name := n.lastLeader()
	leader := s.named(name)
	if leader == nil {
		return errors.New(at.Name + " knows no leader")
	}
	var r replication
	if err := leader.status.QueryRow(ctx, replicationQuery).Scan(&r.inRecovery, &r.streaming, &r.synchronous); err != nil {
		return fmt.Errorf("list the standbys of %s: %w", name, err)
	}
	if err := r.checkFollows(at.Name, name); err != nil || s.Replication != Synchronous || len(all) < 2 {
		return err
	}
	state, err := leader.store.syncState(ctx)
	if err != nil {
		return err
	}
	return r.checkSynchronous(name, state)
}

// replication is the result of replicationQuery on the holder of the leader lock.
type replication struct {
	inRecovery             bool
	streaming, synchronous []string
}

func (r replication) checkFollows(node, leader string) error {
	if r.inRecovery {
		return errors.New(leader + " has not been promoted")
	}
	if node != leader && !slices.Contains(r.streaming, node) {
		return fmt.Errorf("%s does not stream from %s", node, leader)
	}
	return nil
}

// checkSynchronous returns an error unless PostgreSQL and Patroni agree on a synchronous standby. Patroni's record
// lags by up to loop_wait, and it refuses a switchover without it.
func (r replication) checkSynchronous(leader string, state syncState) error {
	for standby := range strings.SplitSeq(state.Standbys, ",") {
		if state.Leader == leader && slices.Contains(r.synchronous, standby) {
			return nil
		}
	}
	return errors.New(leader + " has no synchronous standby")
}

// syncState is the value of [syncKey].
type syncState struct {
	Leader   string `json:"leader"`
	Standbys string `json:"sync_standby"` // separated by commas
}

func (s *store) syncState(ctx context.Context) (state syncState, err error) {
	e, err := s.get(ctx, syncKey)
	if err != nil || e.value == "" {
		return state, err
	}
	if err := json.Unmarshal([]byte(e.value), &state); err != nil {
		return state, fmt.Errorf("parse %s: %w", syncKey, err)
	}
	return state, nil
}
