package etcd_test

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"nines/adapters/host"
	"nines/adapters/server/etcd"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/nodetest"
)

// An etcd that requires client certificates accepts a client with one and rejects a client without.
func TestCertificates(t *testing.T) {
	t.Parallel()
	path := testenv.Program(t, "etcd")
	at, peer := nodetest.Free(t), nodetest.Free(t)
	c := nodetest.NewCertificates(t, "127.0.0.1", "nines")
	nodetest.Serve(t, at, path, "--name", "n1", "--data-dir", "data", "--client-cert-auth", "--trusted-ca-file", c.CA, "--cert-file", c.Cert, "--key-file", c.Key,
		"--listen-client-urls", "https://"+at, "--advertise-client-urls", "https://"+at, "--listen-peer-urls", "http://"+peer,
		"--initial-advertise-peer-urls", "http://"+peer, "--initial-cluster", "n1=http://"+peer)
	for names, want := range map[string]string{
		"CACERT CERT KEY": "",
		"CACERT":          "certificate",
		"CERT KEY":        "authority",
	} {
		a, err := etcd.ParseAccess(func(name string) string {
			name = strings.TrimPrefix(name, "ETCDCTL_")
			if !strings.Contains(" "+names+" ", " "+name+" ") {
				return ""
			}
			return map[string]string{"CACERT": c.CA, "CERT": c.Cert, "KEY": c.Key}[name]
		}, true)
		if err == nil {
			err = tryWrite(t, a, at)
		}
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("with %s: %v, want %q", names, err, want)
		}
	}
}

// A client with a password is served before and after authentication is enabled, and after a restart has
// invalidated its token. A missing or wrong password is reported.
func TestPassword(t *testing.T) {
	t.Parallel()
	site := nodetest.New(t, "n1")
	at := site.Places()[0].ClientAt(etcd.ClientPort)
	root := etcd.Access{User: "root", Password: "secret"}
	c := startFor(t, site, root, time.Second)
	session, err := c.Dial(t.Context(), "n1", 1)
	if err != nil {
		t.Fatal(err)
	}
	write := func(when string) {
		t.Helper()
		nodetest.Leader(t, c, c.Nodes(), "")
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if _, err := session.Do(ctx, &bench.Op{Kind: bench.Write, Key: 1, Arg: 1, Size: 8}); err != nil {
			t.Errorf("%s: %v", when, err)
		}
	}
	write("a write without authentication")
	enableAuth(t, at, root)
	write("a write after authentication was enabled")
	if err := errors.Join(c.Stop(t.Context(), "n1"), c.Restart(t.Context(), "n1")); err != nil {
		t.Fatal(err)
	}
	write("a write after a restart")
	for want, a := range map[string]etcd.Access{"user name is empty": {}, "authentication failed": {User: "root", Password: "wrong"}} {
		if err := tryWrite(t, a, at); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %q", a, err, want)
		}
	}
}

// enableAuth enables authentication with a single user.
func enableAuth(t *testing.T, at string, root etcd.Access) {
	t.Helper()
	c, err := clientv3.New(clientv3.Config{Endpoints: []string{at}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	_, err = c.UserAdd(t.Context(), root.User, root.Password)
	_, granted := c.UserGrantRole(t.Context(), root.User, "root")
	_, enabled := c.AuthEnable(t.Context())
	if err := errors.Join(err, granted, enabled); err != nil {
		t.Fatal(err)
	}
}

// permanentError matches the errors that a retry cannot fix.
var permanentError = regexp.MustCompile("certificate|user name is empty|authentication failed")

// tryWrite writes a key to an etcd node.
func tryWrite(t *testing.T, a etcd.Access, at string) error {
	t.Helper()
	s := etcd.New(etcd.Config{Reads: etcd.Linearizable})
	s.Access = a
	defer s.Close()
	session, err := s.Dial(t.Context(), host.Place{Name: "n1", Client: at}, "test/", 1)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for { // there may be no leader or no connection yet
		_, err = session.Do(ctx, &bench.Op{Kind: bench.Write, Key: 1, Arg: 1, Size: 8})
		if err == nil || permanentError.MatchString(err.Error()) || ctx.Err() != nil {
			return err
		}
		time.Sleep(50 * time.Millisecond)
	}
}
