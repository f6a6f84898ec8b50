package redis

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"sync"
	"time"

	goredis "github.com/redis/go-redis/v9"
)

// A view is a response of a Sentinel.
type view struct {
	at     time.Time
	master string // the master's address
	epoch  uint64 // the master's config-epoch
}

// querySentinel returns a Sentinel's view of the named master, and the fields of SENTINEL MASTER.
func querySentinel(ctx context.Context, c *goredis.SentinelClient, name string) (view, map[string]string, error) {
	state, err := c.Master(ctx, name).Result()
	if err != nil {
		return view{}, nil, err
	}
	// GET-MASTER-ADDR-BY-NAME changes together with the epoch, when a replica is promoted. The address
	// in the reply to SENTINEL MASTER changes only once all replicas follow the new master.
	address, err := c.GetMasterAddrByName(ctx, name).Result()
	if err != nil || len(address) != 2 {
		return view{}, nil, errors.Join(errors.New("the Sentinel names no master"), err)
	}
	epoch, err := strconv.ParseUint(state["config-epoch"], 10, 64)
	if err != nil {
		return view{}, nil, fmt.Errorf("epoch of the Sentinel: %w", err)
	}
	return view{time.Now(), net.JoinHostPort(address[0], address[1]), epoch}, state, nil
}

// A directory chooses the master for each client from the responses of the Sentinels. The zero value is
// ready to use.
//
// A client moves only to a higher epoch. A Sentinel that restarts names the old master for a moment, and
// a real client that is connected to the new master does not ask it.
//
// A client that is co-located with a Sentinel listens to the others only while its own is silent. It
// therefore stays with an isolated master, as a client on that side of the partition would.
type directory struct {
	mu      sync.Mutex
	choices map[string]*choice // by the node name of the client's own Sentinel, or anySentinel
}

// anySentinel stands for a client that is co-located with no Sentinel.
const anySentinel = ""

// resetTimeout is how long the Sentinels must contradict a client's master, with none of them confirming
// it, before the client accepts that an operator has reset the epoch. Sentinels exchange their epochs
// every two seconds.
const resetTimeout = 10 * time.Second

// A choice is the master that a client uses.
type choice struct {
	view
	heard        time.Time // when the client's own Sentinel last responded
	contradicted time.Time // when a Sentinel first named another master; zero if one has confirmed it since
}

// record takes a response of the Sentinel of a node.
func (d *directory) record(node string, v view) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.choices == nil {
		d.choices = map[string]*choice{anySentinel: {view: v}}
	}
	if d.choices[node] == nil {
		d.choices[node] = &choice{view: v}
	}
	d.choices[node].heard = v.at
	for _, c := range d.choices {
		switch {
		case v.master == c.master && v.epoch >= c.epoch:
			c.view, c.contradicted = v, time.Time{}
		case c != d.choices[node] && v.at.Sub(c.heard) < nodeTimeout: // only its own Sentinel counts
		case v.epoch > c.epoch, !c.contradicted.IsZero() && v.at.Sub(c.contradicted) >= resetTimeout:
			c.view, c.contradicted = v, time.Time{}
		case c.contradicted.IsZero():
			c.contradicted = v.at
		}
	}
}

// master returns the address of the master for the clients of a node, or "" if no Sentinel has responded.
func (d *directory) master(node string) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, name := range []string{node, anySentinel} {
		if c := d.choices[name]; c != nil {
			return c.master
		}
	}
	return ""
}
