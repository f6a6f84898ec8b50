//go:build linux

package sandbox

import (
	"bytes"
	"context"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"nines/adapters/host"
	"nines/adapters/host/internal/local"
	"nines/internal/testenv"
)

// output runs a process on n1 to its end.
func output(s *Site, p host.Process) (string, error) {
	var out bytes.Buffer
	r, err := s.Start("n1", p, &out)
	if err == nil {
		err = r.Wait()
	}
	return strings.TrimSpace(out.String()), err
}

// mountTmpfs mounts a file system in the tests' own mount namespace.
func mountTmpfs(t *testing.T, at string) {
	t.Helper()
	if err := unix.Mount("test", at, "tmpfs", 0, ""); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = unix.Unmount(at, unix.MNT_DETACH) })
}

func TestEnvironmentIsMinimal(t *testing.T) {
	t.Setenv("PATRONI_POSTGRESQL_DATA_DIR", t.TempDir())
	t.Setenv("ETCD_NAME", "inherited")
	t.Setenv("JAVA_HOME", "/jdk")
	s := open(t, 1)
	out, err := output(s, host.Process{Argv: []string{"env"}, Env: []string{"ETCD_NAME=explicit"}})
	if err != nil || strings.Contains(out, "PATRONI") || strings.Contains(out, "inherited") {
		t.Errorf("%v; a server's environment:\n%s", err, out)
	}
	for _, want := range []string{"ETCD_NAME=explicit", "JAVA_HOME=/jdk", "PATH=" + os.Getenv("PATH"), "HOME=" + s.Dir("n1")} {
		if !slices.Contains(strings.Split(out, "\n"), want) {
			t.Errorf("%s is missing from:\n%s", want, out)
		}
	}
}

// Each start of this server refuses to run if a process or thread has an ID from an earlier lock file.
func TestRestartedServerGetsNewProcessIDs(t *testing.T) {
	s := open(t, 1)
	_, err := os.Stat("/proc/sys/kernel/ns_last_pid")
	testenv.Require(t, err)
	const server = `for pid in $(cat /tmp/lock); do ! test -e /proc/$pid || { echo "$pid is running"; exit 1; }; done; echo $$ >> /tmp/lock`
	for start := range 8 {
		if out, err := output(s, host.Process{Argv: []string{"sh", "-c", server}, Once: start == 0}); err != nil {
			t.Fatalf("start %d: %v: %s", start+1, err, out)
		}
	}
}

// TestConfinement checks what a server can write and see, with plain and with FUSE data directories.
func TestConfinement(t *testing.T) {
	needsSandbox(t)
	t.Run("plain", func(t *testing.T) { confinement(t, false) })
	t.Run("fuse", func(t *testing.T) {
		testenv.Require(t, Disks())
		confinement(t, true)
	})
}

func confinement(t *testing.T, fuse bool) {
	const mounted = "/var/tmp" // stands for a user's data volume
	mountTmpfs(t, "/tmp")
	mountTmpfs(t, "/run")
	mountTmpfs(t, mounted)
	if err := os.MkdirAll("/run/database/private", 0o700); err != nil {
		t.Fatal(err)
	}
	socket, err := net.Listen("unix", "/run/database/socket")
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	w := world(2)
	w.Wear, w.Disk.Dir = fuse, "/tmp/results"
	s, err := Open(w)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for path, text := range map[string]string{
		"/tmp/my app/bin/server":  "#!/bin/sh\nexec /tmp/wrapped/server\n",
		"/tmp/wrapped/server":     "#!/bin/sh\ncat \"$(cat server.conf)\"\n",
		"/tmp/certificate":        "started",
		"/tmp/unrelated/file":     "",
		"/run/system/bin/tool":    "#!/bin/sh\n",
		mounted + "/pg_hba.conf":  "",
		mounted + "/dev/watchdog": "",
	} {
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o755)); err != nil {
			t.Fatal(err)
		}
	}
	if err := unix.Mount("/dev/null", mounted+"/dev/watchdog", "", unix.MS_BIND, ""); err != nil { // a harmless device outside /dev
		t.Fatal(err)
	}

	server := host.Process{Argv: []string{"/tmp/my app/bin/server"}, Files: map[string]string{"server.conf": "/tmp/certificate"}}
	if out, err := output(s, server); err != nil || out != "started" {
		t.Errorf("a server that is installed below /tmp: %q, %v", out, err)
	}
	for _, c := range []struct{ script, want string }{
		{`for d in . "$HOME" "$TMPDIR" /tmp /dev/shm /run /run/database; do echo x >"$d/own" || exit; done; echo written`, "written"},
		{`cat /tmp/own /dev/shm/own /run/own /run/database/own | wc -l`, "4"},
		{`echo x >>` + mounted + `/pg_hba.conf`, "Read-only file system"},
		{`echo x >/tmp/certificate`, "Read-only file system"},
		{`echo x >../n2/file`, "Read-only file system"},
		{`for f in / /etc /sys /proc/sys/kernel/core_pattern /proc/sysrq-trigger; do test -w $f && echo $f; done; echo none`, "none"},
		{`echo x >` + mounted + `/dev/watchdog`, "Permission denied"},
		{`echo /dev/*`, "/dev/fd /dev/full /dev/null /dev/random /dev/shm /dev/stderr /dev/stdin /dev/stdout /dev/urandom /dev/zero"},
		{`head -c 3 /dev/urandom 2>/dev/null | wc -c`, "3"},
		{`tool && echo /run/* /run/database/*`, "/run/database /run/own /run/system /run/database/own"},
		{`echo x >/run/system/bin/tool`, "Read-only file system"},
		{`echo /tmp/unrel*`, "/tmp/unrel*"},
		{`mount -o remount,bind,rw ` + mounted + ` 2>/dev/null || echo refused`, "refused"},
		{`grep -E 'CapPrm|NoNewPrivs' /proc/self/status | xargs`, "CapPrm: 0000000080000002 NoNewPrivs: 1"},
	} {
		out, _ := output(s, host.Process{Argv: []string{"sh", "-c", c.script}, Env: []string{"PATH=/run/system/bin:" + os.Getenv("PATH")}})
		if out != c.want && !strings.HasSuffix(out, ": "+c.want) {
			t.Errorf("%s\nprints %q, want %q", c.script, out, c.want)
		}
	}
	if out, err := output(s, host.Process{Argv: host.AsUser("sh", "-c", "touch as-user /run/database/as-user && id -u")}); err != nil || out != "1000" {
		t.Errorf("a server that refuses to run as root: %q, %v", out, err)
	}
	for _, path := range []string{"/tmp/own", "/dev/shm/own", "/run/own", "/run/database/own"} {
		if _, err := os.Stat(path); err == nil {
			t.Errorf("the node's %s is visible outside it", path)
		}
	}
}

// sandboxed runs this binary with these arguments in a new sandbox.
func sandboxed(args []string) error {
	door, err := Find(context.Background())
	if err != nil {
		return err
	}
	cmd, release, err := confined(door, time.Second, args...)
	if err != nil {
		return err
	}
	defer release()
	cmd.Stdout = os.Stdout
	return cmd.Run()
}

func TestConfinementAsOrdinaryUser(t *testing.T) {
	needsSandbox(t)
	const nobody = 65534
	if os.Geteuid() != 0 || !mapped(nobody) {
		t.Skip("needs root to switch to an unprivileged user; without root, the other tests cover this case")
	}
	cmd := exec.Command(self, "sandboxed", "-test.run=^TestConfinement$", "-test.v")
	cmd.Env = append(os.Environ(), testenv.Variable+"=on") // /dev/fuse may be accessible only to root
	cmd.Dir = "/"
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS: TestConfinement/plain") {
		t.Errorf("%v: %s", err, out)
	}
}

// whoami prints the user of an unprivileged node, through a path that reopens its output.
func whoami([]string) error {
	n, err := local.Open(local.Config{Names: []string{"n1"}, Unprivileged: true})
	if err != nil {
		return err
	}
	defer n.Close()
	r, err := n.Start("n1", host.Process{Argv: []string{"sh", "-c", "touch file && id -u >/dev/stdout"}}, os.Stdout)
	if err != nil {
		return err
	}
	return r.Wait()
}

// In a container, even root may need a user namespace to create a sandbox. Unprivileged servers still do
// not run as root there.
func TestUnprivilegedInUserNamespace(t *testing.T) {
	needsSandbox(t)
	if os.Geteuid() != 0 || !mapped(65534) {
		testenv.Require(t, errors.New("root, to switch users"))
	}
	cmd, release, err := confined(Door{User: true, Alone: true}, 0, "whoami")
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	if out, err := cmd.Output(); err != nil || string(out) != "65534\n" {
		t.Errorf("the server's user is %q, %v; want 65534", out, err)
	}
}

// A command that ignores the death of its parent is killed.
func TestOrphanIsKilled(t *testing.T) {
	needsSandbox(t)
	door, err := Find(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("sleep", "432.1")
	alive, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	release, err := door.Confine(cmd, 10*time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	_ = alive.Close()
	if err := cmd.Wait(); err == nil {
		t.Error("the command exited successfully")
	}
	waitUntilGone(t, "432.1")
}
