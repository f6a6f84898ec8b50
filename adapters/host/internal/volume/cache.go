//go:build linux

package volume

import (
	"fmt"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
)

// cacheTimeout is how long the kernel may cache directory entries and attributes. Without the cache, each component of
// a path costs a request, which slows a server's recovery. A power loss invalidates the cache. The only other change that
// the kernel does not see is a link count, which falls when the journal deletes its backup of a hard link.
const cacheTimeout = time.Second

// keepCache is the flag for every opened file. Together with the mount option ExplicitDataCacheControl, it stops the kernel
// from discarding cached pages at an open or when the modification time changes. If it discarded a page during a write, a
// concurrent read could cache the old contents, and later reads would miss the completed write.
const keepCache = fuse.FOPEN_KEEP_CACHE

// invalidateCache makes the kernel discard what it has cached about a tree. It takes the kernel's locks, so the handler
// of a FUSE request must not call it.
func invalidateCache(n *fs.Inode) error {
	for name, child := range n.Children() {
		n.RmChild(name) // go-fuse derives backing paths from its own copy of the tree
		if err := invalidateCache(child); err != nil {
			return err
		}
		if err := notifyError(n.NotifyEntry(name)); err != nil {
			return err
		}
	}
	return notifyError(n.NotifyContent(0, 0))
}

func notifyError(e syscall.Errno) error {
	if e == 0 || e == syscall.ENOENT { // ENOENT: nothing was cached
		return nil
	}
	return fmt.Errorf("invalidate the kernel's cache: %w", e)
}
