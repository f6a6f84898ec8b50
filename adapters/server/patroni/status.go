package patroni

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"nines/adapters/host"
	"nines/adapters/server/etcd"
	"nines/bench"
)

// positionQuery returns whether a node is a standby, the WAL position that it has flushed as a primary or replayed as a
// standby, and the position that it has received. Both are in bytes.
const positionQuery = `select pg_is_in_recovery(),
	(case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end - '0/0')::bigint,
	(coalesce(pg_last_wal_receive_lsn(), '0/0') - '0/0')::bigint`

// walPage is the size of a WAL page in bytes.
const walPage = 8192

// standbyPosition returns a standby's position in a form that equals the primary's once it has caught up. A primary
// flushes WAL that commits nothing only in whole pages. Its position may then stay in the middle of a record for many
// seconds, and no standby can replay that record.
func standbyPosition(replayed, received int64) int64 {
	inLastPage := replayed < received && received-replayed < walPage
	if inLastPage && received%walPage == 0 {
		return received
	}
	return replayed
}

// Status implements [server.Server]. The node is up if PostgreSQL and its etcd member respond. The leader is the
// holder of the leader lock according to that member, which is also what the node's Patroni sees. The term is
// the revision at which the lock was created.
func (s *Server) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	n, err := s.node(at)
	if err != nil {
		return bench.Status{}, err
	}
	var (
		standby           bool
		applied, received int64
	)
	if err := n.status.QueryRow(ctx, positionQuery).Scan(&standby, &applied, &received); err != nil {
		return bench.Status{}, err
	}
	st := bench.Status{Applied: uint64(applied)}
	if standby {
		st.Applied = uint64(standbyPosition(applied, received))
	} else {
		st.Committed = st.Applied
	}
	lock, err := n.store.get(ctx, leaderKey)
	if err != nil {
		return st, err // PostgreSQL replicates without etcd
	}
	n.mu.Lock()
	n.leader = lock.value
	n.mu.Unlock()
	st.Up, st.Leader, st.Term = true, lock.value, lock.since
	return st, nil
}

// lastLeader returns the leader according to the last status request.
func (n *node) lastLeader() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.leader
}

func (s *Server) named(name string) *node {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.nodes[name]
}

// store reads from a node's etcd member. The reads are serializable, so they may be stale.
type store struct {
	url    string
	client *http.Client
}

func newStore(at host.Place) *store {
	return &store{"http://" + at.ClientAt(etcd.ClientPort) + "/v3/kv/range", &http.Client{Transport: new(http.Transport)}}
}

func (s *store) close() { s.client.CloseIdleConnections() }

// An entry is the value of a key. It is zero if the key does not exist.
type entry struct {
	value string
	since uint64 // the key's create revision
}

func (s *store) get(ctx context.Context, key string) (e entry, err error) {
	ask, err := json.Marshal(map[string]any{"key": []byte(key), "serializable": true})
	if err != nil {
		return e, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.url, bytes.NewReader(ask))
	if err != nil {
		return e, err
	}
	resp, err := s.client.Do(req)
	if err != nil {
		return e, err
	}
	defer resp.Body.Close()
	var got struct {
		Kvs []struct {
			Value []byte `json:"value"`
			Since uint64 `json:"create_revision,string"`
		} `json:"kvs"`
	}
	if err := json.NewDecoder(resp.Body).Decode(&got); err != nil || resp.StatusCode != http.StatusOK {
		return e, fmt.Errorf("read %s from etcd: %s: %w", key, resp.Status, err)
	}
	if len(got.Kvs) > 0 {
		e.value, e.since = string(got.Kvs[0].Value), got.Kvs[0].Since
	}
	return e, nil
}
