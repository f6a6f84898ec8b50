//go:build linux

package namespace

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// devices lists the only device files that a node sees.
var devices = []string{"/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom"}

// deviceLinks are the usual symbolic links in /dev.
var deviceLinks = map[string]string{
	"/dev/fd": "/proc/self/fd", "/dev/stdin": "/proc/self/fd/0", "/dev/stdout": "/proc/self/fd/1", "/dev/stderr": "/proc/self/fd/2",
}

// restrict gives the container a node's view of the file system. The machine's files are read-only and
// its devices cannot be opened; /tmp, /dev and /run, with their sockets, are replaced. Only the node's
// own directories are writable.
func (j *spec) restrict() error {
	cwd, err := unix.Getwd()
	if err != nil {
		return fmt.Errorf("find the working directory: %w", err)
	}
	defer unix.Umask(unix.Umask(0)) // another user may have to traverse the mount points
	if err := readOnly(); err != nil {
		return fmt.Errorf("make the machine's file systems read-only: %w", err)
	}
	machineRun, _ := os.ReadDir("/run") // the machine may have none
	if err := mountAll(j.view(cwd)); err != nil {
		return err
	}
	// A server expects the directory that its package creates, such as /run/postgresql. Deeper ones are left out,
	// because they announce a running service, as /run/systemd/system does.
	for _, e := range machineRun {
		if e.IsDir() {
			_ = os.Mkdir("/run/"+e.Name(), 0o777) // an earlier command of the node may have created it
		}
	}
	for name, target := range deviceLinks {
		if err := os.Symlink(target, name); err != nil {
			return err
		}
	}
	if err := protectProc(); err != nil {
		return err
	}
	return os.Chdir(cwd) // the working directory was opened on a mount that is now read-only
}

// view lists the mounts of a node.
func (j *spec) view(cwd string) []mount {
	list := []mount{{at: "/dev"}, {at: Shared, from: filepath.Join(j.Home, shmDir), allow: unix.MS_RDONLY}}
	if isDir("/tmp") {
		list = append(list, mount{at: "/tmp", from: filepath.Join(j.Home, tmpDir), allow: unix.MS_RDONLY})
	}
	if isDir("/run") {
		list = append(list, mount{at: "/run", from: filepath.Join(j.Home, runDir), allow: unix.MS_RDONLY})
	}
	for _, device := range devices {
		if _, err := os.Stat(device); err == nil {
			list = append(list, mount{at: device, from: device, allow: unix.MS_NODEV})
		}
	}
	binary := []string{j.Path}
	if target, err := filepath.EvalSymlinks(j.Path); err == nil && target != j.Path && !strings.HasPrefix(j.Path, "/proc/") {
		binary = append(binary, target)
	}
	needed := slices.Concat(binary, filepath.SplitList(os.Getenv("PATH")))
	if cwd != j.Dir {
		needed = append(needed, cwd)
	}
	shown := slices.Concat(j.Show, TmpEntries(slices.Concat(needed, j.Argv, os.Environ(), []string{script(j.Path)})...), runEntries(needed))
	if resolver, err := filepath.EvalSymlinks("/etc/resolv.conf"); err == nil && strings.HasPrefix(resolver, "/run/") {
		shown = append(shown, resolver)
	}
	slices.Sort(shown)
	for _, path := range slices.Compact(shown) {
		list = append(list, mount{at: path, from: path})
	}
	if j.User != 0 {
		for _, path := range append(binary, j.Dir) {
			list = append(list, reveal(path)...)
		}
	}
	for _, dir := range []string{j.Dir, j.Home} {
		list = append(list, mount{at: dir, from: dir, allow: unix.MS_RDONLY})
	}
	// Parents come first. Of two mounts at one path, the later one is visible.
	slices.SortStableFunc(list, func(a, b mount) int { return cmp.Compare(len(a.at), len(b.at)) })
	return list
}

// TmpEntries returns the files and directories directly below /tmp whose paths occur in these texts. A
// node sees them read-only in its private /tmp, so that a binary or a certificate may be kept there.
func TmpEntries(texts ...string) (paths []string) {
	text := strings.Join(texts, "\n") + "\n"
	if !strings.Contains(text, "/tmp/") {
		return nil
	}
	entries, _ := os.ReadDir("/tmp") // if /tmp cannot be listed, the node sees none of its entries
	for _, e := range entries {
		if path := "/tmp/" + e.Name(); mentions(text, path) && isFileOrDir(path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// mentions reports whether a path occurs in text, other than as the beginning of a longer name.
func mentions(text, path string) bool {
	for _, rest := range strings.Split(text, path)[1:] {
		if rest != "" && strings.ContainsRune("/ \t\r\n\"'`\\:;,&|)]}", rune(rest[0])) {
			return true
		}
	}
	return false
}

// runEntries returns the entries of /run, or of a user's directory there, that contain these paths.
// NixOS and removable media keep binaries below /run.
func runEntries(paths []string) (entries []string) {
	for _, path := range paths {
		parts := strings.Split(filepath.Clean(path), "/")
		depth := 3
		if strings.HasPrefix(path, "/run/user/") {
			depth = 5
		}
		if len(parts) < depth || parts[0] != "" || parts[1] != "run" {
			continue
		}
		if entry := strings.Join(parts[:depth], "/"); isFileOrDir(entry) {
			entries = append(entries, entry)
		}
	}
	return entries
}

// script returns the beginning of a file if it is a script, which names its interpreter and may wrap
// another binary.
func script(path string) string {
	f, err := os.Open(path)
	if err != nil {
		return "" // starting the command will report the error
	}
	defer f.Close()
	head, _ := io.ReadAll(io.LimitReader(f, 64<<10))
	if text := string(head); strings.HasPrefix(text, "#!") {
		return text
	}
	return ""
}

// reveal returns the mounts that let another user reach a path below private directories, such as
// /root. Nothing else in those directories becomes visible.
func reveal(path string) []mount {
	if !filepath.IsAbs(path) || strings.HasPrefix(path, "/proc/") {
		return nil
	}
	var private string
	for dir := filepath.Dir(path); dir != "/"; dir = filepath.Dir(dir) {
		if info, err := os.Stat(dir); err == nil && info.Mode()&0o001 == 0 {
			private = dir
		}
	}
	if private == "" {
		return nil
	}
	return []mount{{at: private}, {at: path, from: path}}
}

// protectProc leaves only the processes' own directories writable in /proc. User 0 needs no
// capability to write to /proc/sys or /proc/sysrq-trigger.
func protectProc() error {
	entries, err := os.ReadDir("/proc") // /proc is read-only now, and so is each bind mount from it
	if err != nil {
		return err
	}
	for _, e := range entries {
		if _, err := strconv.Atoi(e.Name()); err == nil || e.Type() == fs.ModeSymlink {
			continue
		}
		if info, err := e.Info(); err != nil || !info.IsDir() && info.Mode()&0o222 == 0 {
			continue
		}
		path := "/proc/" + e.Name()
		if err := unix.Mount(path, path, "", unix.MS_BIND, ""); err != nil {
			return fmt.Errorf("make %s read-only: %w", path, err)
		}
	}
	return remount("/proc", 0, unix.MS_RDONLY)
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

func isFileOrDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && (info.IsDir() || info.Mode().IsRegular())
}
