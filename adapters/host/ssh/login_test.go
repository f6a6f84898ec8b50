//go:build linux

package ssh_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"nines/adapters/host"
	"nines/adapters/host/ssh"
	"nines/adapters/host/ssh/sshtest"
	"nines/chaos"
	"nines/internal/testenv"
	"nines/testbed/support/golden"
	"nines/testbed/support/hosttest"
)

// as returns an ssh destination with root replaced by another user.
func as(user, machine string) string { return strings.Replace(machine, "root", user, 1) }

func wantError(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("error %v, want %q", err, part)
		}
	}
}

const chattyBashrc = `printf 'Welcome\n\033]0;title\007'; printf 'backup timed out' >&2`

func TestSudo(t *testing.T) {
	testenv.Require(t, lacks)
	m := sshtest.NewWithSudo(t, 3, testenv.Program(t, "sudo"))
	m.SetBashrc(chattyBashrc)
	wantError(t, ssh.Check([]string{as(sshtest.User, m.Names[0])}, true), "sudo: a password is required", "NOPASSWD", "ssh somebody@10.78.0.11 sudo -n true")

	w := world(as(sshtest.Admin, m.Names[0]), as(sshtest.Admin, m.Names[1]), m.Names[2])
	w.Sudo = true
	s := openSite(t, w, ssh.Silence)
	if dir := s.Places()[0].Dir; !strings.HasPrefix(dir, m.Temp(0)) {
		t.Errorf("the node's directory %s is not in the account's TMPDIR", dir)
	}
	hosttest.Faults(t, 3)[0].Try(t, s, s.Places())
	out := new(output)
	r, err := s.Start("n1", host.Process{Argv: []string{"id", "-u"}}, out)
	if err == nil {
		err = r.Wait()
	}
	if user := strings.Join(out.lines(), " "); err != nil || user != "65534" {
		t.Errorf("a server runs as user %s: %v", user, err)
	}
	if s.Caps()&chaos.CanLink == 0 {
		t.Errorf("no network faults: %v", s.Excuse(chaos.CanLink))
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	eventually(t, m.Left)
}

func TestStartupFiles(t *testing.T) {
	testenv.Require(t, lacks)
	m := sshtest.New(t, 1)
	on := []string{as(sshtest.Admin, m.Names[0])}
	m.SetBashrc(chattyBashrc)
	if err := ssh.Check(on, false); err != nil {
		t.Error(err)
	}
	m.SetBashrc("echo no terminal >&2; exit 3")
	golden.Open(t).Error(t, "exit 3", ssh.Check(on, false))
}

func TestJumpHost(t *testing.T) {
	testenv.Require(t, lacks)
	m := sshtest.New(t, 2)
	wantError(t, ssh.Check([]string{"inner-closed"}, false), "open failed: connect failed", "Connection refused", "ssh inner-closed")

	s := openSite(t, world("inner-second"), ssh.Silence)
	server := []host.Process{{Argv: []string{"true"}, Ports: []int{2379, 2380}}}
	restore := m.Hide(1)
	err := s.Provide(server)
	wantError(t, err, "inner-second", "10.78.0.11", "10.78.0.12")
	golden.Open(t).Check(t, "no route", regexp.MustCompile(`\(dial [^)]*\)`).ReplaceAllString(fmt.Sprint(err), "(CAUSE)"))
	restore()
	if err := s.Provide(server); err != nil {
		t.Errorf("with a route: %v", err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	eventually(t, m.Left)
}
