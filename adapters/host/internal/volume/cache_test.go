//go:build linux

package volume

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"nines/chaos"
	"nines/internal/testenv"
	"nines/testbed/support/livetest"
)

// describePaths returns what each path holds. It lists no directory, because that would refresh the kernel's cache.
func describePaths(root string, paths []string) string {
	var all []string
	for _, p := range paths {
		info, err := os.Stat(filepath.Join(root, p))
		if err != nil {
			continue
		}
		text, _ := os.ReadFile(filepath.Join(root, p)) // a directory has none
		all = append(all, fmt.Sprintf("%s %v %d %q", p, info.IsDir(), info.Size(), text))
	}
	return strings.Join(all, "\n")
}

// changeAtRandom makes one change, which may be impossible.
func changeAtRandom(r *rand.Rand, root string, paths []string) error {
	pick := func() string { return filepath.Join(root, paths[r.IntN(len(paths))]) }
	switch r.IntN(5) {
	case 0:
		return os.Mkdir(pick(), 0o700)
	case 1:
		return os.Remove(pick())
	case 2:
		return os.Rename(pick(), pick())
	case 3:
		return os.Truncate(pick(), r.Int64N(20))
	}
	return put(pick(), fmt.Sprint(r.Uint64()>>r.IntN(64)), r.IntN(4) == 0)
}

// The mount always shows what the backing directory holds, whatever the kernel has cached before a power loss.
func TestCacheFollowsPowerLoss(t *testing.T) {
	paths := []string{"x", "y", "z", "x/x", "x/y", "y/x", "y/y", "x/x/x"}
	for name, cutPower := range map[string]func(t *testing.T, d *Disks, dir string){
		"kill": func(t *testing.T, d *Disks, _ string) { must(t, d.Lose("a")) },
		"during an fsync": func(t *testing.T, d *Disks, dir string) {
			heal, err := d.Hurt("a", chaos.DiskFault{Tear: 1})
			must(t, err)
			if put(dir+"/log", "entry", true) == nil {
				t.Fatal("the fsync succeeded")
			}
			heal()
			must(t, d.Begin("a"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			d, a, _ := mountTwo(t)
			backing := filepath.Join(filepath.Dir(a), "below", "a", "live")
			view := func(round int) string {
				t.Helper()
				got, want := describePaths(a, paths), describePaths(backing, paths)
				if got != want {
					t.Fatalf("round %d: the mount shows\n%s\nwant\n%s", round, got, want)
				}
				return got
			}
			r := rand.New(rand.NewPCG(1, 2))
			reverted := 0
			for round := range 100 {
				for range 15 {
					_ = changeAtRandom(r, a, paths)
				}
				before := view(round)
				cutPower(t, d, a)
				if view(round) != before {
					reverted++
				}
			}
			if reverted < 50 {
				t.Errorf("only %d of 100 power losses reverted a change", reverted)
			}
		})
	}
}

// A file is the same inode for the process that creates it and for one that looks it up, so they share its size and locks.
func TestCreatedFileHasOneInode(t *testing.T) {
	_, a, _ := mountTwo(t)
	created, err := os.Create(a + "/table")
	must(t, err)
	defer created.Close()
	listFiles(a) // looks the file up
	opened, err := os.Open(a + "/table")
	must(t, err)
	defer opened.Close()
	must(t, unix.Flock(int(created.Fd()), unix.LOCK_EX))
	if unix.Flock(int(opened.Fd()), unix.LOCK_EX|unix.LOCK_NB) == nil {
		t.Error("two descriptors hold the exclusive lock")
	}
	for want := range int64(3) {
		if size, err := opened.Seek(0, io.SeekEnd); err != nil || size != want {
			t.Errorf("the file ends at %d (%v), want %d", size, err, want)
		}
		_, err = created.WriteString("x")
		must(t, err)
	}
}

// mountHere serves a volume from this process, so that a test can hold its locks.
func mountHere(t *testing.T) (v *volume, at, backing string) {
	t.Helper()
	testenv.Require(t, CheckFUSE())
	at, backing = t.TempDir(), t.TempDir()
	v, err := mount(at, backing, t.TempDir())
	must(t, err)
	t.Cleanup(func() { must(t, v.server.Unmount()) })
	return v, at, backing
}

// A read sees a completed write, whatever other readers did during that write. PostgreSQL's replication reads its log in this way.
func TestReadSeesCompletedWrite(t *testing.T) {
	for name, during := range map[string]func(t *testing.T, path, backing string){
		"open": func(t *testing.T, path, _ string) {
			f, err := os.Open(path)
			must(t, err)
			must(t, f.Close())
		},
		"new modification time": func(t *testing.T, path, backing string) {
			must(t, os.Chtimes(backing, time.Time{}, time.Unix(1, 0)))
			must(t, unix.Statx(unix.AT_FDCWD, path, unix.AT_STATX_FORCE_SYNC, unix.STATX_MTIME, new(unix.Statx_t)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			v, at, below := mountHere(t)
			path, backing := at+"/log", below+"/log"
			must(t, put(path, strings.Repeat("0", os.Getpagesize()), true))
			log, err := os.OpenFile(path, os.O_RDWR, 0)
			must(t, err)
			defer log.Close()
			readNew := func() error {
				text := make([]byte, 1)
				if _, err := log.ReadAt(text, 0); err != nil || text[0] != '1' {
					return fmt.Errorf("read %q (%v), want the new contents", text, err)
				}
				return nil
			}
			_ = readNew() // caches the old page and its modification time

			v.journal.mu.Lock() // the write reaches the kernel's cache, but not the backing file
			unlock := sync.OnceFunc(v.journal.mu.Unlock)
			defer unlock()
			written := make(chan error, 1)
			go func() {
				_, err := log.WriteAt(bytes.Repeat([]byte("1"), os.Getpagesize()), 0)
				written <- err
			}()
			livetest.Await(t, "the write to begin", readNew)
			during(t, path, backing)
			_ = readNew() // caches the old contents if the page was discarded
			seen, err := os.Stat(backing)
			must(t, err)
			unlock()
			must(t, <-written)

			// A write sets the modification time before it copies the data, so the kernel may have seen that time already.
			must(t, os.Chtimes(backing, time.Time{}, seen.ModTime()))
			must(t, readNew())
		})
	}
}

// BenchmarkOpen does what a server's recovery does to each of its files.
func BenchmarkOpen(b *testing.B) {
	_, a, _ := mountTwo(b)
	name := a + "/data/base/1/table"
	must(b, os.MkdirAll(filepath.Dir(name), 0o700))
	must(b, put(name, "rows", true))
	for b.Loop() {
		_, err := os.ReadFile(name)
		must(b, err)
	}
}
