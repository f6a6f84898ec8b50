package dragonboat

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/statemachine"
	"github.com/lni/vfs"

	"nines/adapters/replica"
	"nines/bench"
)

// A tcpCluster is the library without the adapter: on its own TCP transport, log and engine settings.
type tcpCluster struct {
	hosts []*dragonboat.NodeHost
	fsync atomic.Int64 // the duration of an fsync
}

func startTCPCluster(t *testing.T, timing replica.Timing, oneWay time.Duration) *tcpCluster {
	silenceLoggers()
	c := new(tcpCluster)
	addresses := make(map[uint64]string)
	for id := uint64(1); id <= 3; id++ {
		proxy, reserved := listen(t), listen(t)
		addresses[id] = proxy.Addr().String()
		cfg := hostConfig(addresses[id], timing, vfs.Wrap(vfs.NewMem(), c))
		cfg.ListenAddress = reserved.Addr().String()
		cfg.Expert.LogDB = config.GetTinyMemLogDBConfig()
		cfg.Expert.LogDB.Shards = 1 // one Raft group uses no more
		must(t, reserved.Close())
		host, err := dragonboat.NewNodeHost(cfg)
		must(t, err)
		t.Cleanup(host.Close)
		c.hosts = append(c.hosts, host)
		go serveDelayed(proxy, cfg.ListenAddress, oneWay)
	}
	newMachine := func(_, _ uint64) statemachine.IStateMachine { return emptyMachine{} }
	for i, host := range c.hosts {
		must(t, host.StartReplica(addresses, false, newMachine, defaultSettings().replicaConfig(uint64(i+1), timing, replica.Batch{})))
	}
	return c
}

// MaybeError implements [vfs.Injector], to delay each fsync.
func (c *tcpCluster) MaybeError(op vfs.Op) error {
	if op == vfs.OpSync {
		time.Sleep(time.Duration(c.fsync.Load()))
	}
	return nil
}

// do performs an operation at the leader.
func (c *tcpCluster) do(ctx context.Context, kind bench.Kind) error {
	id, _, known, err := c.hosts[0].GetLeaderID(shardID)
	if !known {
		return errors.Join(errors.New("no leader"), err)
	}
	leader := c.hosts[id-1]
	if kind == bench.Read {
		_, err = leader.SyncRead(ctx, shardID, nil)
	} else {
		_, err = leader.SyncPropose(ctx, leader.GetNoOPSession(shardID), make([]byte, 16))
	}
	return err
}

// An emptyMachine has no state, and takes no snapshots.
type emptyMachine struct{ statemachine.IStateMachine }

func (emptyMachine) Update(statemachine.Entry) (statemachine.Result, error) {
	return statemachine.Result{}, nil
}
func (emptyMachine) Lookup(any) (any, error) { return nil, nil }
func (emptyMachine) Close() error            { return nil }

func listen(t *testing.T) net.Listener {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { l.Close() })
	return l
}

// serveDelayed is a proxy for one direction, because the library responds on a connection of its own.
func serveDelayed(l net.Listener, to string, delay time.Duration) {
	for {
		from, err := l.Accept()
		if err != nil {
			return
		}
		go forwardDelayed(from, to, delay)
	}
}

func forwardDelayed(from net.Conn, address string, delay time.Duration) {
	defer from.Close()
	to, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	type segment struct {
		due  time.Time
		data []byte
	}
	inFlight := make(chan segment, 4096)
	defer close(inFlight)
	go func() {
		defer to.Close()
		for s := range inFlight {
			time.Sleep(time.Until(s.due))
			if _, err := to.Write(s.data); err != nil {
				from.Close()
			}
		}
	}()
	for {
		data := make([]byte, 4096)
		n, err := from.Read(data)
		if err != nil {
			return
		}
		inFlight <- segment{time.Now().Add(delay), data[:n]}
	}
}
