package inproc

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"nines/internal/reaper"
)

// A nodeDirs holds a real directory for each node of a cluster whose nodes write their own files.
//
// A node's directory survives its restarts, and is empty again when the node is replaced. It is below TMPDIR, or below
// the trial's directory with disk.kind: files. It is removed after the trial, also if nines is killed, except on
// Windows.
//
// After a crash, the node gets its files back as they were at that moment, without what the library wrote while it was
// closed. In real time, a library may write too often for a consistent copy. It then keeps its files as Close leaves
// them, and the node's log has a warning.
type nodeDirs struct {
	path       string
	stopReaper func()
}

// newNodeDirs creates a root below parent, or below the temporary directory if that is "". The root is removed by Close, or
// when this process ends.
func newNodeDirs(parent string) (*nodeDirs, error) {
	parent, err := filepath.Abs(cmp.Or(parent, os.TempDir()))
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(parent, 0o755); err != nil {
		return nil, err
	}
	path, err := os.MkdirTemp(parent, "nines-files-")
	if err != nil {
		return nil, err
	}
	stop, err := reaper.Start(path)
	if err != nil {
		return nil, errors.Join(err, os.Remove(path))
	}
	return &nodeDirs{path: path, stopReaper: stop}, nil
}

// Dir returns the directory of a node, or "" if the root is nil.
func (r *nodeDirs) Dir(node string) string {
	if r == nil {
		return ""
	}
	return filepath.Join(r.path, node)
}

// Empty gives a node an empty directory. It refuses a name that would remove anything else.
func (r *nodeDirs) Empty(node string) error {
	if r == nil {
		return nil
	}
	isChild := filepath.IsLocal(node) && filepath.Base(node) == node && node != "."
	if !isChild {
		return fmt.Errorf("the node name %q cannot be the name of a directory", node)
	}
	if err := os.RemoveAll(r.Dir(node)); err != nil {
		return err
	}
	return os.Mkdir(r.Dir(node), 0o700)
}

// Close removes all directories. Further calls do nothing.
func (r *nodeDirs) Close() error {
	if r == nil {
		return nil
	}
	defer r.stopReaper()
	return os.RemoveAll(r.path)
}
