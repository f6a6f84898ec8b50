//go:build linux

package volume

import (
	"context"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// handle is an open file. It need not know about O_SYNC or O_DSYNC, because the kernel follows each such
// write with an fsync.
type handle struct {
	v  *volume
	fd int
}

// Read implements [fs.FileReader].
func (h *handle) Read(_ context.Context, into []byte, at int64) (fuse.ReadResult, syscall.Errno) {
	return fuse.ReadResultFd(uintptr(h.fd), at, len(into)), 0
}

// Write implements [fs.FileWriter].
func (h *handle) Write(_ context.Context, b []byte, at int64) (uint32, syscall.Errno) {
	if err := h.v.checkWritable(); err != nil {
		return 0, errno(err)
	}
	fits, full := h.reserve(at, int64(len(b)))
	if fits == 0 && full != nil {
		return 0, errno(full)
	}
	n, err := h.v.write(h.fd, b[:fits], at)
	return uint32(n), errno(err)
}

// reserve takes the free space that a range of the file needs. It returns how much of the range fits,
// with an error if that is not all of it. Only new blocks need space, so overwriting never fails.
func (h *handle) reserve(at, length int64) (fits int64, err error) {
	var st syscall.Stat_t
	if err := syscall.Fstat(h.fd, &st); err != nil {
		return 0, err
	}
	first := max(roundUp(st.Size), at/block*block) // the offset of the first new block
	needed := roundUp(at+length) - first
	if needed <= 0 {
		return length, nil
	}
	granted, err := h.v.faults.Fit(int(needed))
	return min(length, max(0, first+int64(granted)/block*block-at)), err
}

// roundUp rounds a size up to whole blocks.
func roundUp(size int64) int64 { return (size + block - 1) / block * block }

// Allocate implements [fs.FileAllocater].
func (h *handle) Allocate(_ context.Context, at, length uint64, mode uint32) syscall.Errno {
	if err := h.v.checkWritable(); err != nil {
		return errno(err)
	}
	if mode&unix.FALLOC_FL_PUNCH_HOLE == 0 {
		if _, err := h.reserve(int64(at), int64(length)); err != nil {
			return errno(err)
		}
	}
	return errno(h.v.allocate(h.fd, mode, int64(at), int64(length)))
}

// Getattr implements [fs.FileGetattrer].
func (h *handle) Getattr(_ context.Context, out *fuse.AttrOut) syscall.Errno {
	var st syscall.Stat_t
	if err := syscall.Fstat(h.fd, &st); err != nil {
		return errno(err)
	}
	out.FromStat(&st)
	return 0
}

// Flush implements [fs.FileFlusher]. Closing a file does not make it durable, and ENOSYS stops the kernel from sending further flushes.
func (*handle) Flush(context.Context) syscall.Errno { return syscall.ENOSYS }

// Release implements [fs.FileReleaser].
func (h *handle) Release(context.Context) syscall.Errno { return errno(syscall.Close(h.fd)) }
