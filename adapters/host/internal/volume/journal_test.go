//go:build linux

package volume

import (
	"bytes"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"nines/chaos"
	"nines/testbed/support/property"

	"pgregory.net/rapid"
)

// A model is a journaled directory and the contents that should survive a power loss.
type model struct {
	*journal
	dir    string
	synced map[uint64]string // the durable contents, by inode
	next   int
}

func newModel(t testing.TB) *model {
	dir := t.TempDir()
	j, err := openJournal(filepath.Join(dir, "removed"))
	if err != nil {
		t.Fatal(err)
	}
	w := &model{journal: j, dir: filepath.Join(dir, "live"), synced: make(map[uint64]string)}
	if err := os.Mkdir(w.dir, 0o700); err != nil {
		t.Fatal(err)
	}
	return w
}

// content returns the contents of every file by name.
func (w *model) content(t testing.TB) map[string]string {
	all := make(map[string]string)
	err := filepath.WalkDir(w.dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := os.ReadFile(path)
		name, _ := filepath.Rel(w.dir, path)
		all[name] = string(b)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func (w *model) path(name string) string { return filepath.Join(w.dir, name) }

// inode returns the inode number of a file, or 0 if it does not exist.
func inode(path string) uint64 {
	var st syscall.Stat_t
	if syscall.Stat(path, &st) != nil {
		return 0
	}
	return st.Ino
}

// with opens or creates a file and calls do with its descriptor.
func (w *model) with(t testing.TB, name string, do func(fd int) error) {
	path := w.path(name)
	fd, err := syscall.Open(path, syscall.O_RDWR, 0)
	if err == syscall.ENOENT {
		err = w.change(func() (err error) {
			if fd, err = syscall.Open(path, syscall.O_RDWR|syscall.O_CREAT, 0o600); err == nil {
				delete(w.synced, inode(path)) // the inode number may have been reused
			}
			return err
		}, func() error { return syscall.Unlink(path) })
	}
	if err == nil {
		defer syscall.Close(fd)
		err = do(fd)
	}
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
}

// After any sequence of changes, a power loss leaves the directory entries as of the last fsync of any
// file, and the contents of each file as of its own last fsync or of the rename by which it replaced
// another.
func TestSyncedDataSurvivesPowerLoss(t *testing.T) {
	property.Check(t, func(r *rapid.T) {
		w := newModel(t)
		names := make(map[string]uint64) // the durable directory entries
		name := rapid.SampledFrom([]string{"a", "b", "c"})
		for range rapid.IntRange(1, 40).Draw(r, "steps") {
			n, to := name.Draw(r, "name"), name.Draw(r, "to")
			at, size := int64(rapid.IntRange(0, 3*block).Draw(r, "at")), rapid.IntRange(1, 2*block).Draw(r, "size")
			there := inode(w.path(n)) != 0
			switch rapid.IntRange(0, 6).Draw(r, "what") {
			case 0, 1:
				w.next++
				b := make([]byte, size)
				for i := range b {
					b[i] = byte('a' + w.next%26)
				}
				w.with(t, n, func(fd int) error { _, err := w.write(fd, b, at); return err })
			case 2:
				w.with(t, n, func(fd int) error { return w.truncate(fd, at) })
			case 3:
				if there {
					if err := w.remove(w.path(n)); err != nil {
						r.Fatal(err)
					}
				}
			case 4:
				if there && n != to {
					if inode(w.path(to)) != 0 { // replacing a file flushes the new contents
						w.synced[inode(w.path(n))] = w.content(t)[n]
					}
					if err := w.rename(w.path(n), w.path(to), 0); err != nil {
						r.Fatal(err)
					}
				}
			case 5:
				w.with(t, n, func(fd int) error { return w.fsync(fd) })
				b, err := os.ReadFile(w.path(n))
				if err != nil {
					r.Fatal(err)
				}
				w.synced[inode(w.path(n))] = string(b)
				clear(names)
				for f := range w.content(t) {
					names[f] = inode(w.path(f))
				}
			case 6:
				if err := w.fsync(-1); err != nil {
					r.Fatal(err)
				}
				clear(names)
				for f := range w.content(t) {
					names[f] = inode(w.path(f))
				}
			}
		}
		if _, _, err := w.lose(nil); err != nil {
			r.Fatal(err)
		}
		want := make(map[string]string)
		for n, i := range names {
			want[n] = w.synced[i]
		}
		if got := w.content(t); fmt.Sprint(got) != fmt.Sprint(want) {
			r.Fatalf("left %d files of lengths %v, want %v", len(got), lengths(got), lengths(want))
		}
	})
}

func lengths(files map[string]string) map[string]int {
	all := make(map[string]int)
	for n, b := range files {
		all[n] = len(b)
	}
	return all
}

// A torn write keeps all fsynced data. It cuts an append off anywhere, however small the append is.
func TestTornAppend(t *testing.T) {
	const first, more = "first record\n", "second record\n"
	lengths := make(map[int]bool)
	for seed := range uint64(20) {
		w := newModel(t)
		w.put(t, "log", first, 0, true)
		w.put(t, "log", more, int64(len(first)), false)
		unsynced, kept, err := w.lose(rand.New(rand.NewPCG(seed, 0)))
		must(t, err)
		if got := w.content(t)["log"]; unsynced != len(more) || got != first+more[:kept] {
			t.Errorf("%d of %d bytes reached the disk; it has %q", kept, unsynced, got)
		}
		lengths[kept] = true
	}
	if len(lengths) < 5 {
		t.Errorf("20 torn writes kept only these lengths: %v", lengths)
	}
}

// A torn overwrite leaves each sector either old or new.
func TestTornOverwrite(t *testing.T) {
	w := newModel(t)
	w.put(t, "db", strings.Repeat("o", block), 0, true)
	w.put(t, "db", strings.Repeat("n", block), 0, false)
	unsynced, kept, err := w.lose(rand.New(rand.NewPCG(1, 0)))
	must(t, err)
	got := w.content(t)["db"]
	if unsynced != block || kept == 0 || kept == block || strings.Count(got, "n") != kept {
		t.Errorf("%d of %d bytes reached the disk; %d are new", kept, unsynced, strings.Count(got, "n"))
	}
	for s := range slices.Chunk([]byte(got), sector) {
		if bytes.Count(s, s[:1]) != sector {
			t.Errorf("a sector is torn: %s", s)
		}
	}
}

// put writes text at an offset of a file.
func (w *model) put(t testing.TB, name, text string, at int64, sync bool) {
	w.with(t, name, func(fd int) error {
		if _, err := w.write(fd, []byte(text), at); err != nil || !sync {
			return err
		}
		return w.fsync(fd)
	})
}

// A process that never calls fsync loses at most the last 35 s of its writes, unless the disk is stalled.
func TestBackgroundWriteback(t *testing.T) {
	for _, stalled := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			w := newModel(t)
			v := &volume{journal: w.journal}
			if stalled {
				v.faults.Add(chaos.DiskFault{Stall: true})
			}
			stop := make(chan struct{})
			defer close(stop)
			go v.runWriteback(stop)
			const seconds = 100
			time.Sleep(time.Second / 2)
			for i := range int64(seconds) {
				w.put(t, "log", "x", i, false)
				time.Sleep(time.Second)
			}
			_, _, err := w.lose(nil)
			must(t, err)
			lost := seconds - len(w.content(t)["log"])
			if stalled && lost != seconds || !stalled && (lost == 0 || lost > 35) {
				t.Errorf("stalled %t: the writes of the last %d s were lost", stalled, lost)
			}
		})
	}
}
