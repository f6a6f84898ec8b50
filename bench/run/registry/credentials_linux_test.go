package registry_test

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/host/kubernetes"
	"nines/adapters/server"
	"nines/adapters/server/etcd"
	"nines/adapters/server/sysfile"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/bench/run/registry"
	"nines/internal/sleep"
	"nines/internal/testenv"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

// A login is an attempt to use a port without the secret. It returns the server's response.
type login func(t *testing.T, ip, port string) string

// A port has a login with the text of its refusal, or the reason why it has none.
type port struct {
	login           login
	refusal, exempt string
}

const readOnly = "it serves only monitoring data"

// portsOf has every port of every server that nines can start on a real address.
func portsOf(system string) map[int]port {
	sql := port{login: client("mariadb", "--no-defaults", "--host=IP", "--user=nines", "--execute=select 1"), refusal: "Access denied"}
	switch system {
	case "etcd": // etcdctl would retry until its timeout
		mutual := port{login: get("https", "/version"), refusal: "certificate"}
		return map[int]port{2379: mutual, 2380: mutual, 2381: {login: get("http", "/v3/kv/range"), refusal: "404"}}
	case "redis", "valkey":
		cli := port{login: client(system+"-cli", "-h", "IP", "-p", "PORT", "ping"), refusal: "NOAUTH"}
		return map[int]port{6379: cli, 26379: cli}
	case "nats":
		connect := port{login: send("CONNECT {}\r\nPING\r\n"), refusal: "Authorization Violation"}
		return map[int]port{4222: connect, 6222: connect, 8222: {exempt: readOnly}}
	case "mongodb":
		return map[int]port{27017: {login: query("mongodb", `{"listCollections": 1, "$db": "nines"}`), refusal: "Unauthorized"}}
	case "galera":
		return map[int]port{
			3306: sql, 4567: {exempt: "a peer must send the secret as the cluster's name"},
			4444: {exempt: "see wantTransferProtected"}, 4568: {exempt: "it is open only during an incremental transfer"},
		}
	case "mysql":
		return map[int]port{3306: sql, 33061: {exempt: "only the members' addresses are allowed"}}
	case "rabbitmq":
		return map[int]port{
			5672: {login: query("amqp", "declare"), refusal: "username or password"}, 15672: {login: get("http", "/api/overview"), refusal: "401"},
			25672: {exempt: "the secret is Erlang's cookie"}, 4369: {exempt: readOnly}, 15692: {exempt: readOnly},
		}
	}
	return nil
}

// TestSecretProtectsPorts starts every built-in server as it runs on SSH hosts and in pods. The client of
// nines must be served, and a client without the secret must be refused. The other servers have only the sandbox.
func TestSecretProtectsPorts(t *testing.T) {
	for _, sys := range registry.Servers() {
		for where, runs := range map[string]bool{"ssh": sys.RunsOverSSH(), "pods": sys.RunsInPods()} {
			if !runs {
				continue
			}
			t.Run(sys.Name+"-"+where, func(t *testing.T) {
				if portsOf(sys.Name) == nil {
					t.Fatal("give this server a secret, and add its ports to portsOf")
				}
				binary, err := sys.Program.Find("", "")
				testenv.Require(t, err)
				t.Parallel()
				if enterSandbox(t) {
					wantProtected(t, &sys, binary, where == "pods")
				}
			})
		}
	}
}

func wantProtected(t *testing.T, sys *registry.System, binary string, inPods bool) {
	w := host.World{Nodes: []string{"n1", "n2", "n3"}, Keys: "test/", Messages: sys.Name == "rabbitmq"}
	if sys.Name == "mysql" || sys.Name == "rabbitmq" { // they start slowly, and their peers have a secret in the sandbox too
		w.Nodes = w.Nodes[:1]
	}
	w.Timing.Heartbeat, w.Timing.Election = 100*time.Millisecond, time.Second
	w.Site = nodetest.Sandbox(t, w.Nodes...)
	var ports []int
	w.Configured = func(_ string, processes []host.Process) error {
		for _, p := range processes {
			ports = append(ports, p.Ports...)
		}
		return nil
	}
	version, err := sys.Program.Version(t.Context(), binary)
	if err != nil {
		t.Fatal(err)
	}
	l := registry.Launch{Settings: sys.Effective(map[string]string{"version": version}), Binary: binary, Secret: rand.Text()}
	s, err := sys.Launch(l)
	if inPods {
		s, err = asInPods(sys, l, &w)
	}
	if err != nil {
		t.Fatal(err)
	}
	if sys.Name == "galera" {
		defer wantTransferProtected(t, w.Site.Places())()
	}
	c, err := server.Start(s)(w) // forming a cluster shows that the nodes accept each other's credentials
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	}()
	if !w.Messages { // a broker has declared its queue
		if _, err := livetest.Definite(t, livetest.Once(t, c))("n1", bench.Op{Kind: bench.Write, Key: 1, Arg: 7}); err != nil {
			t.Errorf("write with the secret: %v", err)
		}
	}
	if ports == nil {
		t.Fatal("the server declares no ports")
	}
	slices.Sort(ports)
	for _, number := range slices.Compact(ports) {
		switch p := portsOf(sys.Name)[number]; {
		case p.login != nil:
			if got := p.login(t, w.Site.Places()[0].Client, strconv.Itoa(number)); !strings.Contains(got, p.refusal) {
				t.Errorf("port %d responds to a client without the secret with %q, want %q", number, got, p.refusal)
			}
		case p.exempt == "":
			t.Errorf("protect port %d, and add it to portsOf", number)
		}
	}
}

// wantTransferProtected tries the rsync daemon that each Galera node runs for some seconds while it joins.
func wantTransferProtected(t *testing.T, all []host.Place) (end func()) {
	ctx, cancel := context.WithCancel(t.Context())
	responses := make(chan string, 1)
	go func() {
		defer close(responses)
		for i := 0; sleep.For(ctx, 20*time.Millisecond); i++ {
			conn, err := net.Dial("tcp", all[i%len(all)].ClientAt("4444"))
			if err != nil {
				continue
			}
			_ = conn.SetDeadline(time.Now().Add(livetest.Timeout))
			_, _ = io.WriteString(conn, "@RSYNCD: 30.0\nrsync_sst\n") // only the response matters
			lines := bufio.NewScanner(conn)
			lines.Scan() // the greeting
			responded := lines.Scan()
			conn.Close()
			if responded {
				responses <- lines.Text()
				return
			}
		}
	}()
	return func() {
		cancel()
		if got := <-responses; !strings.Contains(got, "AUTHREQD") {
			t.Errorf("rsync responds to a client without the secret with %q", got)
		}
	}
}

// podServer runs the command line, the variables and the files of a pod, with the client of a run in pods.
type podServer struct {
	*etcd.Server
	what kubernetes.Workload
}

func asInPods(sys *registry.System, l registry.Launch, w *host.World) (server.Server, error) {
	what, err := sys.Pods(l.Settings, w)
	if err != nil {
		return nil, err
	}
	dial := func(ctx context.Context, address string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", address)
	}
	s, err := sys.Join(registry.Existing{Settings: l.Settings, Secret: l.Secret, Dial: dial})
	if err != nil {
		return nil, err
	}
	pods := podServer{s.(*etcd.Server), what}
	pods.Binary = l.Binary
	return pods, nil
}

func (s podServer) Processes(self int, all []host.Place, w *host.World) []host.Process {
	p := host.Process{Name: "etcd", Files: s.what.Credentials(s.Secret, w.Nodes), Hosts: make(map[string]string), Ports: []int{s.what.Port, 2380, s.what.ReadyPort}}
	for _, at := range all {
		p.Hosts[at.Name] = at.Peer
	}
	expand := strings.NewReplacer("$(HOST)", all[self].Name, kubernetes.SecretDir+"/", "")
	for _, arg := range s.what.Args(w.Nodes) {
		p.Argv = append(p.Argv, expand.Replace(arg))
	}
	p.Argv[0] = s.Binary
	return []host.Process{p.With(host.Override{Env: s.what.Env})}
}

// client runs a product's own client, with IP and PORT replaced in its arguments.
func client(program string, args ...string) login {
	return func(t *testing.T, ip, port string) string {
		ctx, cancel := context.WithTimeout(t.Context(), livetest.Timeout)
		defer cancel()
		cmd := exec.CommandContext(ctx, testenv.Program(t, program))
		for _, arg := range args {
			cmd.Args = append(cmd.Args, strings.NewReplacer("IP", ip, "PORT", port).Replace(arg))
		}
		cmd.Env = []string{"PATH=" + os.Getenv("PATH")}
		out, err := cmd.CombinedOutput()
		return fmt.Sprint(string(out), err)
	}
}

func get(scheme, path string) login {
	return func(_ *testing.T, ip, port string) string {
		c := http.Client{Timeout: livetest.Timeout, Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
		r, err := c.Get(scheme + "://" + net.JoinHostPort(ip, port) + path)
		if err != nil {
			return err.Error()
		}
		defer r.Body.Close()
		return r.Status
	}
}

// send sends a request, and reads until the server closes the connection.
func send(request string) login {
	return func(t *testing.T, ip, port string) string {
		conn, err := net.Dial("tcp", net.JoinHostPort(ip, port))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		_ = conn.SetDeadline(time.Now().Add(livetest.Timeout))
		_, _ = io.WriteString(conn, request) // only the response matters
		got, err := io.ReadAll(conn)
		return fmt.Sprint(string(got), err)
	}
}

// query sends a statement through a protocol's official driver, with its default account.
func query(protocol, statement string) login {
	return func(t *testing.T, ip, _ string) string {
		c, err := sysfile.NewClient(wire.Config{Protocol: protocol})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		ctx, cancel := context.WithTimeout(t.Context(), livetest.Timeout)
		defer cancel()
		return fmt.Sprint(c.Query(ctx, host.Place{Name: "n1", Client: ip}, statement))
	}
}
