//go:build linux

package volume

import (
	"context"
	"os"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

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
	return in, h, keepCache, e
}

// Tmpfile implements [fs.NodeTmpfiler], so that faults also apply to a file that is opened with O_TMPFILE.
func (n *node) Tmpfile(ctx context.Context, flags, mode uint32, out *fuse.EntryOut) (*fs.Inode, fs.FileHandle, uint32, syscall.Errno) {
	if err := n.v.checkWritable(); err != nil {
		return nil, nil, 0, errno(err)
	}
	fd, err := syscall.Open(n.path(""), backingFlags(flags)|unix.O_TMPFILE, mode)
	if err != nil {
		return nil, nil, 0, errno(err)
	}
	var st syscall.Stat_t
	if err := syscall.Fstat(fd, &st); err != nil {
		_ = syscall.Close(fd) // nothing was written
		return nil, nil, 0, errno(err)
	}
	out.FromStat(&st)
	in := n.NewInode(ctx, &fs.LoopbackNode{RootData: n.RootData}, fs.StableAttr{Mode: st.Mode})
	return in, &handle{v: n.v, fd: fd}, keepCache, 0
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
	return &handle{v: n.v, fd: fd}, keepCache, 0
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
