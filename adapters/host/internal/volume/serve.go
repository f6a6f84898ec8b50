//go:build linux

package volume

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/rpc"
	"os"
	"path/filepath"
	"sync"

	"nines/chaos"
)

// serverName is the argv[0] that makes this binary run as the FUSE server.
const serverName = "nines-volumes"

// rpcFD is the file descriptor of the server's RPC connection.
const rpcFD = 3

// Main runs the FUSE server if args show that the process was started as one. In that case mine is true,
// and the caller must exit with code.
func Main(args []string, stderr io.Writer) (code int, mine bool) {
	if args[0] != serverName {
		return 0, false
	}
	if err := serve(args[1:]); err != nil {
		fmt.Fprintln(stderr, "volumes:", err)
		return 1, true
	}
	return 0, true
}

func serve(args []string) error {
	var places map[string]string
	if len(args) != 2 {
		return errors.New(serverName + " is started by nines, not by hand")
	}
	if err := json.Unmarshal([]byte(args[1]), &places); err != nil {
		return fmt.Errorf("parse the mount points: %w", err)
	}
	v := &Volumes{all: make(map[string]*volume), heal: make(map[int]func() chaos.DiskHarm)}
	for name, at := range places {
		var err error
		if v.all[name], err = mount(at, filepath.Join(args[0], name, "live"), filepath.Join(args[0], name, "removed")); err != nil {
			return errors.Join(fmt.Errorf("disk of node %s: %w", name, err), v.unmount())
		}
	}
	s := rpc.NewServer()
	if err := s.Register(v); err != nil {
		return errors.Join(err, v.unmount())
	}
	stop := make(chan struct{})
	var writeback sync.WaitGroup
	for _, one := range v.all {
		writeback.Go(func() { one.runWriteback(stop) })
	}
	s.ServeConn(os.NewFile(rpcFD, "socket")) // returns when the client closes the connection or dies
	close(stop)
	writeback.Wait()
	return v.unmount()
}

// Volumes is the RPC service of the FUSE server.
type Volumes struct {
	all map[string]*volume

	mu   sync.Mutex
	heal map[int]func() chaos.DiskHarm // by fault ID
	last int
}

// A Fault is the argument of [Volumes.Hurt].
type Fault struct {
	Node string
	chaos.DiskFault
}

func (v *Volumes) find(node string) (*volume, error) {
	if one := v.all[node]; one != nil {
		return one, nil
	}
	return nil, fmt.Errorf("unknown node %q", node)
}

// Hurt injects a fault and returns its ID.
func (v *Volumes) Hurt(f Fault, number *int) error {
	one, err := v.find(f.Node)
	if err != nil {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.last++
	v.heal[v.last], *number = one.faults.Add(f.DiskFault), v.last
	return nil
}

// Heal ends a fault and returns its effect.
func (v *Volumes) Heal(number int, harm *chaos.DiskHarm) error {
	v.mu.Lock()
	heal := v.heal[number]
	v.mu.Unlock()
	if heal == nil {
		return fmt.Errorf("unknown fault %d", number)
	}
	*harm = heal()
	return nil
}

// Hurts lists the active faults on the disk of a node.
func (v *Volumes) Hurts(node string, list *[]chaos.DiskFault) error {
	one, err := v.find(node)
	if err == nil {
		*list = one.faults.List()
	}
	return err
}

// End implements [Disks.End].
func (v *Volumes) End(node string, _ *struct{}) error {
	one, err := v.find(node)
	if err == nil {
		one.end()
	}
	return err
}

// Force implements [Disks.Force].
func (v *Volumes) Force(node string, _ *struct{}) error {
	one, err := v.find(node)
	if err == nil {
		err = one.fsyncAll()
	}
	return err
}

// Begin implements [Disks.Begin].
func (v *Volumes) Begin(node string, _ *struct{}) error {
	one, err := v.find(node)
	if err == nil {
		err = one.begin()
	}
	return err
}

// Lose implements [Disks.Lose].
func (v *Volumes) Lose(node string, _ *struct{}) error {
	one, err := v.find(node)
	if err == nil {
		err = errors.Join(one.lose(), invalidateCache(one.root))
	}
	return err
}

func (v *Volumes) unmount() error {
	var errs []error
	for name, one := range v.all {
		if one != nil {
			if err := one.server.Unmount(); err != nil {
				errs = append(errs, fmt.Errorf("unmount the disk of node %s: %w", name, err))
			}
		}
	}
	return errors.Join(errs...)
}
