//go:build linux

package volume

import (
	"context"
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

// node is a file or a directory.
type node struct {
	*fs.LoopbackNode
	v *volume
}

// WrapChild implements [fs.NodeWrapChilder], so that children belong to the volume too.
func (n *node) WrapChild(_ context.Context, child fs.InodeEmbedder) fs.InodeEmbedder {
	return &node{child.(*fs.LoopbackNode), n.v}
}

// path returns the backing path of an entry of this directory, or of n itself if name is "".
func (n *node) path(name string) string {
	path := n.RootData.Path + "/" + n.Path(n.Root())
	if name != "" {
		path += "/" + name
	}
	return path
}

// changeEntry applies a change to a directory entry, and logs the function that undoes it in the
// journal.
func (n *node) changeEntry(name string, do func() syscall.Errno, undo func(string) error) syscall.Errno {
	if err := n.v.checkWritable(); err != nil {
		return errno(err)
	}
	path := n.path(name)
	return errno(n.v.journal.change(func() error {
		if e := do(); e != 0 {
			return e
		}
		return nil
	}, func() error { return undo(path) }))
}

// Create implements [fs.NodeCreater].
func (n *node) Create(ctx context.Context, name string, flags, mode uint32, out *fuse.EntryOut) (in *fs.Inode, h fs.FileHandle, _ uint32, e syscall.Errno) {
	e = n.changeEntry(name, func() syscall.Errno {
		fd, err := syscall.Open(n.path(name), backingFlags(flags)|syscall.O_CREAT, mode)
		if err != nil {
			return errno(err)
		}
		if e = errno(chownTo(n.path(name), caller(ctx))); e == 0 {
			// Later lookups must give the same identity, or the kernel keeps two inodes for the file.
			in, e = n.Lookup(ctx, name, out)
		}
		if e != 0 {
			_ = syscall.Close(fd) // nothing was written
			return e
		}
		h = &handle{v: n.v, fd: fd}
		return 0
	}, syscall.Unlink)
	return in, h, 0, e
}

// caller is the user who made a request.
func caller(ctx context.Context) fuse.Owner {
	if c, ok := fuse.FromContext(ctx); ok {
		return c.Owner
	}
	return fuse.Owner{}
}

// chownTo gives a new file to the user who created it, if root serves the file system for that user.
func chownTo(path string, user fuse.Owner) error {
	if user.Uid == 0 || os.Geteuid() != 0 {
		return nil
	}
	return syscall.Lchown(path, int(user.Uid), int(user.Gid))
}

// backingFlags returns the flags for opening the backing file. It must be readable, so that the journal
// can save old contents.
func backingFlags(flags uint32) int {
	f := int(flags) &^ (syscall.O_APPEND | syscall.O_TRUNC | syscall.O_DIRECT | syscall.O_SYNC | syscall.O_DSYNC)
	if f&syscall.O_ACCMODE == syscall.O_WRONLY {
		f = f&^syscall.O_ACCMODE | syscall.O_RDWR
	}
	return f | syscall.O_CLOEXEC
}

// Open implements [fs.NodeOpener].
func (n *node) Open(_ context.Context, flags uint32) (fs.FileHandle, uint32, syscall.Errno) {
	fd, err := syscall.Open(n.path(""), backingFlags(flags), 0)
	if err != nil {
		return nil, 0, errno(err)
	}
	return &handle{v: n.v, fd: fd}, 0, 0
}

// Mkdir implements [fs.NodeMkdirer].
func (n *node) Mkdir(ctx context.Context, name string, mode uint32, out *fuse.EntryOut) (in *fs.Inode, e syscall.Errno) {
	e = n.changeEntry(name, func() syscall.Errno { in, e = n.LoopbackNode.Mkdir(ctx, name, mode, out); return e }, syscall.Rmdir)
	return in, e
}

// Mknod implements [fs.NodeMknoder].
func (n *node) Mknod(ctx context.Context, name string, mode, dev uint32, out *fuse.EntryOut) (in *fs.Inode, e syscall.Errno) {
	e = n.changeEntry(name, func() syscall.Errno { in, e = n.LoopbackNode.Mknod(ctx, name, mode, dev, out); return e }, syscall.Unlink)
	return in, e
}

// Symlink implements [fs.NodeSymlinker].
func (n *node) Symlink(ctx context.Context, target, name string, out *fuse.EntryOut) (in *fs.Inode, e syscall.Errno) {
	e = n.changeEntry(name, func() syscall.Errno { in, e = n.LoopbackNode.Symlink(ctx, target, name, out); return e }, syscall.Unlink)
	return in, e
}

// Link implements [fs.NodeLinker].
func (n *node) Link(ctx context.Context, target fs.InodeEmbedder, name string, out *fuse.EntryOut) (in *fs.Inode, e syscall.Errno) {
	e = n.changeEntry(name, func() syscall.Errno { in, e = n.LoopbackNode.Link(ctx, target, name, out); return e }, syscall.Unlink)
	return in, e
}

// Rmdir implements [fs.NodeRmdirer].
func (n *node) Rmdir(ctx context.Context, name string) syscall.Errno {
	owner := caller(ctx)
	return n.changeEntry(name, func() syscall.Errno { return n.LoopbackNode.Rmdir(ctx, name) }, func(path string) error {
		if err := syscall.Mkdir(path, 0o700); err != nil {
			return err
		}
		return chownTo(path, owner)
	})
}

// Unlink implements [fs.NodeUnlinker].
func (n *node) Unlink(_ context.Context, name string) syscall.Errno {
	if err := n.v.checkWritable(); err != nil {
		return errno(err)
	}
	return errno(n.v.remove(n.path(name)))
}

// Rename implements [fs.NodeRenamer].
func (n *node) Rename(_ context.Context, name string, parent fs.InodeEmbedder, to string, flags uint32) syscall.Errno {
	if err := n.v.checkWritable(); err != nil {
		return errno(err)
	}
	p, ok := parent.(*node)
	if !ok {
		return syscall.EINVAL
	}
	return errno(n.v.rename(n.path(name), p.path(to), uint(flags)))
}

// Setattr implements [fs.NodeSetattrer].
func (n *node) Setattr(ctx context.Context, f fs.FileHandle, in *fuse.SetAttrIn, out *fuse.AttrOut) syscall.Errno {
	if err := n.v.checkWritable(); err != nil {
		return errno(err)
	}
	if size, ok := in.GetSize(); ok {
		h, open := f.(*handle)
		if !open {
			fd, err := syscall.Open(n.path(""), syscall.O_RDWR|syscall.O_CLOEXEC, 0)
			if err != nil {
				return errno(err)
			}
			defer syscall.Close(fd)
			h = &handle{v: n.v, fd: fd}
		}
		if err := n.v.truncate(h.fd, int64(size)); err != nil {
			return errno(err)
		}
		in.Valid &^= fuse.FATTR_SIZE
		if in.Valid&(fuse.FATTR_MODE|fuse.FATTR_UID|fuse.FATTR_GID|fuse.FATTR_MTIME|fuse.FATTR_ATIME) == 0 {
			return h.Getattr(ctx, out)
		}
	}
	return n.LoopbackNode.Setattr(ctx, f, in, out)
}

// Fsync implements [fs.NodeFsyncer]. For a directory, f is not a handle of this package.
func (n *node) Fsync(_ context.Context, f fs.FileHandle, _ uint32) syscall.Errno {
	fd := -1
	if h, ok := f.(*handle); ok {
		fd = h.fd
	}
	return errno(n.v.sync(func() error { return n.v.fsync(fd) }))
}

// SyncIoctl is the ioctl that makes everything on a volume durable. It stands in for syncfs, which the
// kernel does not pass on to FUSE.
const SyncIoctl = 'n'<<8 | 1

// Ioctl implements [fs.NodeIoctler].
func (n *node) Ioctl(_ context.Context, _ fs.FileHandle, cmd uint32, _ uint64, _, _ []byte) (int32, syscall.Errno) {
	if cmd != SyncIoctl {
		return 0, syscall.ENOTTY
	}
	return 0, errno(n.v.sync(n.v.fsyncAll))
}

// CopyFileRange implements [fs.NodeCopyFileRanger]. ENOSYS makes the kernel fall back to reads and
// writes.
func (*node) CopyFileRange(context.Context, fs.FileHandle, uint64, *fs.Inode, fs.FileHandle, uint64, uint64, uint64) (uint32, syscall.Errno) {
	return 0, syscall.ENOSYS
}
