//go:build linux

package volume

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"

	"nines/chaos"
	"nines/internal/testenv"
	"nines/testbed/support/livetest"
)

// inNamespaceEnv is set when the test binary has re-executed itself in a mount namespace.
const inNamespaceEnv = "NINES_TEST_MAY_MOUNT"

func TestMain(m *testing.M) {
	if code, mine := Main(os.Args, os.Stderr); mine {
		os.Exit(code)
	}
	if os.Getenv(inNamespaceEnv) != "" || testenv.GoOnly() {
		goleak.VerifyTestMain(m)
		return
	}
	cmd := exec.Command("/proc/self/exe", os.Args[1:]...)
	cmd.Env = append(os.Environ(), inNamespaceEnv+"=1")
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWNS | syscall.CLONE_NEWUSER,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}},
	}
	if err := cmd.Run(); err != nil {
		fmt.Fprintln(os.Stderr, "in a mount namespace:", err)
		os.Exit(1)
	}
}

// mountTwo mounts the disks of two nodes.
func mountTwo(t testing.TB) (d *Disks, a, b string) {
	t.Helper()
	testenv.Require(t, CheckFUSE())
	dir := t.TempDir()
	a, b = filepath.Join(dir, "a"), filepath.Join(dir, "b")
	for _, at := range []string{a, b} {
		if err := os.Mkdir(at, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	d, err := Mount(map[string]string{"a": a, "b": b}, filepath.Join(dir, "below"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := d.Close(); err != nil {
			t.Error(err)
		}
	})
	return d, a, b
}

// put writes a file, and fsyncs it if sync is set.
func put(name, text string, sync bool) error {
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err := f.WriteString(text); err != nil || !sync {
		return err
	}
	return f.Sync()
}

func listFiles(dir string) string {
	files, _ := os.ReadDir(dir)
	var all []string
	for _, f := range files {
		b, err := os.ReadFile(filepath.Join(dir, f.Name()))
		if err != nil {
			all = append(all, err.Error())
		}
		all = append(all, f.Name()+"="+string(b))
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A power loss discards unsynced writes on that disk only, even if they have been read before.
func TestPowerLoss(t *testing.T) {
	d, a, b := mountTwo(t)
	for _, dir := range []string{a, b} {
		must(t, put(dir+"/log", "one", true))
		must(t, put(dir+"/old", "old", true))
		must(t, put(dir+"/late", "late", false))
		must(t, put(dir+"/log", "two", false))
		must(t, os.Rename(dir+"/old", dir+"/new"))
		if got := listFiles(dir); got != "late=late log=two new=old" {
			t.Errorf("before: %s", got)
		}
	}
	must(t, d.Lose("a"))
	if got := listFiles(a); got != "log=one old=old" {
		t.Errorf("after a loss of power: %s", got)
	}
	if got := listFiles(b); got != "late=late log=two new=old" {
		t.Errorf("the other disk: %s", got)
	}
	must(t, put(a+"/old", "all", false))
	must(t, d.Force("a"))
	must(t, put(a+"/log", "three", true))
	must(t, d.Lose("a"))
	if got := listFiles(a); got != "log=three old=all" {
		t.Errorf("after another one: %s", got)
	}
}

// awaitStalledSync stalls disk a, calls sync in the background, and returns once its fsync is blocked. Only
// healing reveals how many fsyncs a stall holds, so each poll replaces the stall with an overlapping one.
func awaitStalledSync(t *testing.T, d *Disks, sync func() error) (result <-chan error, heal func() chaos.DiskHarm) {
	t.Helper()
	heal, err := d.Hurt("a", chaos.DiskFault{Stall: true})
	must(t, err)
	synced := make(chan error, 1)
	go func() { synced <- sync() }()
	livetest.Await(t, "an fsync to stall", func() error {
		previous := heal
		heal, err = d.Hurt("a", chaos.DiskFault{Stall: true})
		must(t, err)
		if harm := previous(); harm.Syncs != 1 {
			return fmt.Errorf("the stall held %d fsyncs, want 1", harm.Syncs)
		}
		return nil
	})
	return synced, heal
}

// Each disk fault applies until it is healed, and reports its effect.
func TestFaults(t *testing.T) {
	d, a, _ := mountTwo(t)
	inject := func(f chaos.DiskFault) func() chaos.DiskHarm {
		t.Helper()
		heal, err := d.Hurt("a", f)
		must(t, err)
		if got := d.Hurts("a"); len(got) != 1 || got[0] != f {
			t.Errorf("active faults: %v, want %v", got, f)
		}
		return heal
	}
	const slow = 50 * time.Millisecond
	heal := inject(chaos.DiskFault{SyncDelay: slow})
	began := time.Now()
	must(t, put(a+"/x", "x", true))
	if took, harm := time.Since(began), heal(); took < slow || harm.Syncs != 1 || harm.Added != slow {
		t.Errorf("a slow fsync took %v with the effect %+v, want one fsync that is delayed by %v", took, harm, slow)
	}
	inject(chaos.DiskFault{Stall: true})() // checks that a stall is listed as active
	synced, heal := awaitStalledSync(t, d, func() error { return put(a+"/x", "y", true) })
	time.Sleep(slow)
	select {
	case err := <-synced:
		t.Fatalf("fsync returned %v on a stalled disk, want it to block", err)
	default:
	}
	heal()
	must(t, <-synced)
	heal = inject(chaos.DiskFault{Fail: true})
	if err := put(a+"/z", "z", true); err == nil {
		t.Error("a write to a failing disk succeeded")
	}
	if harm := heal(); harm.Failed == 0 {
		t.Errorf("failed: %+v", harm)
	}
	heal = inject(chaos.DiskFault{Full: true, Room: 3})
	if err := put(a+"/z", "four", true); err == nil {
		t.Error("a write to a full disk succeeded")
	}
	heal()
	must(t, put(a+"/z", "four", true))
	if got := listFiles(a); got != "x=y z=four" {
		t.Errorf("in the end: %s", got)
	}
}

// A write to a file that was opened with O_DSYNC is durable, and counts as one fsync.
func TestDataSyncWrite(t *testing.T) {
	d, a, _ := mountTwo(t)
	heal, err := d.Hurt("a", chaos.DiskFault{SyncDelay: time.Millisecond})
	must(t, err)
	f, err := os.OpenFile(a+"/log", os.O_WRONLY|os.O_CREATE|syscall.O_DSYNC, 0o600)
	must(t, err)
	_, err = f.WriteString("new")
	must(t, errors.Join(err, f.Close(), d.Lose("a")))
	if got, syncs := listFiles(a), heal().Syncs; got != "log=new" || syncs != 1 {
		t.Errorf("%d fsyncs left %s", syncs, got)
	}
}

// Renames work as on ext4: a file that replaces another keeps its data, and the flags of renameat2 apply.
func TestRename(t *testing.T) {
	d, a, _ := mountTwo(t)
	rename := func(from, to string, flags uint) error {
		return unix.Renameat2(unix.AT_FDCWD, a+"/"+from, unix.AT_FDCWD, a+"/"+to, flags)
	}
	must(t, put(a+"/config", "old", true))
	must(t, put(a+"/tmp", "new", false))
	must(t, rename("tmp", "config", 0))
	must(t, put(a+"/x", "x", true))
	if err := rename("x", "config", unix.RENAME_NOREPLACE); !errors.Is(err, syscall.EEXIST) {
		t.Errorf("RENAME_NOREPLACE onto an existing file: %v", err)
	}
	must(t, rename("x", "y", unix.RENAME_NOREPLACE))
	must(t, rename("y", "config", unix.RENAME_EXCHANGE))
	if got := listFiles(a); got != "config=x y=new" {
		t.Errorf("before the power loss: %s", got)
	}
	must(t, d.Lose("a"))
	if got := listFiles(a); got != "config=new x=x" {
		t.Errorf("after the power loss: %s", got)
	}
}

// A full disk refuses only what needs a new block.
func TestFullDisk(t *testing.T) {
	d, a, _ := mountTwo(t)
	f, err := os.Create(a + "/wal")
	must(t, err)
	defer f.Close()
	must(t, unix.Fallocate(int(f.Fd()), 0, 0, block+1))
	heal, err := d.Hurt("a", chaos.DiskFault{Full: true})
	must(t, err)
	_, err = f.WriteAt(make([]byte, 2*block), 0)
	must(t, errors.Join(err, f.Sync()))
	if _, err := f.WriteAt([]byte("x"), 2*block); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("a write to a new block: %v", err)
	}
	if err := unix.Fallocate(int(f.Fd()), 0, 0, 3*block); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("fallocate: %v", err)
	}
	heal()
	must(t, unix.Fallocate(int(f.Fd()), 0, 0, 3*block))
}

// A stalled fsync fails when its node is killed.
func TestStalledNodeCanEnd(t *testing.T) {
	d, a, _ := mountTwo(t)
	synced, heal := awaitStalledSync(t, d, func() error { return put(a+"/x", "x", true) })
	must(t, d.End("a"))
	if err := <-synced; err == nil {
		t.Error("the stalled fsync succeeded")
	}
	must(t, d.Lose("a"))
	must(t, d.Begin("a"))
	heal()
	if got := listFiles(a); got != "" {
		t.Errorf("left: %s", got)
	}
}

// The kernel locks a FUSE file during its fsync, which docs/hosts.md states as a limit of the model.
func TestWriteWaitsForStalledSyncOfItsFile(t *testing.T) {
	d, a, _ := mountTwo(t)
	file, err := os.Create(a + "/log")
	must(t, err)
	defer file.Close()
	synced, heal := awaitStalledSync(t, d, file.Sync)
	written := make(chan error, 1)
	go func() {
		_, err := file.WriteString("x")
		written <- err
	}()
	otherFile := put(a+"/other", "x", false)
	time.Sleep(100 * time.Millisecond)
	if len(written) > 0 {
		t.Error("the write did not wait for the fsync")
	}
	heal()
	must(t, otherFile)
	must(t, <-synced)
	must(t, <-written)
}

// A failed mount reports its reason although the server has exited.
func TestNotMounted(t *testing.T) {
	dir := t.TempDir()
	missing := filepath.Join(dir, "missing")
	d, err := Mount(map[string]string{"node7": missing}, filepath.Join(dir, "below"))
	if err == nil {
		t.Fatalf("mounted on a directory that does not exist: %v", d.Close())
	}
	if !strings.Contains(err.Error(), "node7") {
		t.Errorf("error %q does not name the node", err)
	}
}
