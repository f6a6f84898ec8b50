//go:build linux

package volume

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"nines/adapters/internal/diskfault"
)

// volume is the disk of one node.
type volume struct {
	*journal
	faults diskfault.Faults
	server *fuse.Server
	root   *fs.Inode

	state  sync.Mutex
	off    bool          // the power was cut: all changes fail until the node has exited
	killed chan struct{} // closed when the node is killed, to unblock its fsyncs
}

// mount mounts a volume at the path at, backed by the directory live.
func mount(at, live, removed string) (*volume, error) {
	j, err := openJournal(removed)
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(live, 0o700); err != nil {
		return nil, err
	}
	var st syscall.Stat_t
	if err := syscall.Stat(live, &st); err != nil {
		return nil, err
	}
	v := &volume{journal: j, killed: make(chan struct{})}
	root := &fs.LoopbackRoot{Path: live, Dev: uint64(st.Dev)}
	top := &node{&fs.LoopbackNode{RootData: root}, v}
	root.RootNode = top
	v.root = top.EmbeddedInode()
	timeout := cacheTimeout
	v.server, err = fs.Mount(at, top, &fs.Options{EntryTimeout: &timeout, AttrTimeout: &timeout, MountOptions: fuse.MountOptions{
		FsName: "nines", Name: "nines", DirectMountStrict: true, AllowOther: true, MaxWrite: 1 << 20, DisableXAttrs: true,
		ExplicitDataCacheControl: true, // see keepCache
	}})
	if err != nil {
		return nil, fmt.Errorf("mount a file system on %s: %w", at, err)
	}
	return v, nil
}

// checkWritable returns the error with which changes currently fail, or nil.
func (v *volume) checkWritable() error {
	v.state.Lock()
	off := v.off
	v.state.Unlock()
	if off {
		return syscall.EIO
	}
	return v.faults.Change()
}

// sync applies the active faults and then calls flush, which makes some changes durable.
func (v *volume) sync(flush func() error) error {
	if err := v.checkWritable(); err != nil {
		return err
	}
	v.state.Lock()
	dead := v.killed
	v.state.Unlock()
	if slow := v.faults.Slow(); slow > 0 {
		t := time.NewTimer(slow)
		defer t.Stop()
		select {
		case <-t.C:
		case <-dead:
			return syscall.EIO
		}
	}
	if !v.faults.Pass(dead) {
		return syscall.EIO
	}
	if over, cut := v.faults.Cut(); cut {
		defer over()
		v.state.Lock()
		v.off = true
		v.state.Unlock()
		return errors.Join(syscall.EIO, v.lose())
	}
	return flush()
}

// lose simulates a power loss. Unsynced writes are discarded, except for a random part if a torn-write
// fault is active.
func (v *volume) lose() error {
	seed, report := v.faults.Torn()
	if seed == 0 {
		_, _, err := v.journal.lose(nil)
		return err
	}
	unsynced, kept, err := v.journal.lose(rand.New(rand.NewPCG(seed, 0)))
	report(unsynced, kept)
	return err
}

// end makes delayed and stalled fsyncs fail until begin is called, so that the node can be killed.
func (v *volume) end() {
	v.state.Lock()
	defer v.state.Unlock()
	select {
	case <-v.killed:
	default:
		close(v.killed)
	}
}

// begin re-enables the volume for the node's next start.
func (v *volume) begin() error {
	v.state.Lock()
	wasOff := v.off
	v.off, v.killed = false, make(chan struct{})
	v.state.Unlock()
	if wasOff { // the power was cut during an fsync, which cannot invalidate the cache
		return invalidateCache(v.root)
	}
	return nil
}

// errno converts an error to the errno for the kernel.
func errno(err error) syscall.Errno {
	if err == nil {
		return 0
	}
	if e := syscall.Errno(0); errors.As(err, &e) {
		return e
	}
	return syscall.EIO
}
