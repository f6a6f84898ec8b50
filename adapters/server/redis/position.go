package redis

import (
	"fmt"
	"strconv"
	"sync"
)

// diverged is the position of a node whose data a full resynchronization must replace. Redis reports the same offset
// for a replica that has never had a master. 0 would mean "unknown".
const diverged = 1

// A replication is a node's place in a replication stream. Offsets are comparable only within one replication ID. A
// promoted replica starts a new ID, and remembers the previous one.
type replication struct {
	id, previousID string
	offset         uint64
	forkedAt       int64 // the first offset that does not belong to previousID; -1 without one
}

func parseReplication(info map[string]string) (r replication, err error) {
	field := "slave_repl_offset"
	if info["role"] == master {
		field = "master_repl_offset"
	}
	if r.offset, err = strconv.ParseUint(info[field], 10, 64); err != nil {
		return r, fmt.Errorf("%s: %w", field, err)
	}
	r.id, r.previousID = info["master_replid"], info["master_replid2"]
	r.forkedAt, _ = strconv.ParseInt(info["second_repl_offset"], 10, 64) // with 0, no offset belongs to previousID
	return r, nil
}

// sharesStream reports whether the offsets of r and of its leader count the same writes.
func (r replication) sharesStream(leader replication) bool {
	beforeFork := r.id == leader.previousID && int64(r.offset) < leader.forkedAt
	followsSuccessor := r.previousID == leader.id // a replica may move before its Sentinel names the new master
	return r.id == leader.id || beforeFork || followsSuccessor
}

// positions turns replication offsets into log positions. The offset alone would make a deposed master look caught
// up, because it counts writes that its successor never got. The zero value is ready to use.
type positions struct {
	mu     sync.Mutex
	latest map[string]replication // by node
}

// observe takes a node's INFO replication and the leader that it names, if any, and returns its position.
func (p *positions) observe(node, leader string, info map[string]string) (uint64, error) {
	own, err := parseReplication(info)
	if err != nil {
		return 0, fmt.Errorf("replication status of %s: %w", node, err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.latest == nil {
		p.latest = make(map[string]replication)
	}
	p.latest[node] = own
	if leaders, known := p.latest[leader]; known && !own.sharesStream(leaders) {
		return diverged, nil
	}
	return own.offset, nil
}
