//go:build linux

package local

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// Wipe deletes all files of a stopped node, including its temporary ones, as if it had a new disk. It follows no
// symbolic link out of the directories that [Open] created.
func (n *Nodes) Wipe(node string) error {
	c, err := n.node(node)
	if err != nil {
		return err
	}
	for _, dir := range append(c.TempDirs(), n.Dir(node)) {
		if err := emptyDir(dir); err != nil {
			return err
		}
	}
	return n.Force(node) // a later power loss must not bring the files back
}

// emptyDir deletes the contents of a directory. It refuses a symbolic link, which a node's process may have put in
// the directory's place.
func emptyDir(dir string) error {
	parent, err := os.OpenRoot(filepath.Dir(dir))
	if err != nil {
		return err
	}
	defer parent.Close()
	if info, err := parent.Lstat(filepath.Base(dir)); err == nil && !info.IsDir() {
		return errors.New(dir + " is no longer a directory")
	}
	root, err := parent.OpenRoot(filepath.Base(dir))
	if err != nil {
		return err
	}
	defer root.Close()
	entries, err := fs.ReadDir(root.FS(), ".")
	for _, e := range entries {
		err = errors.Join(err, root.RemoveAll(e.Name()))
	}
	return err
}
