package registry_test

import (
	"bufio"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"slices"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/host/sandbox"
	"nines/adapters/server"
	"nines/adapters/server/pg2pc"
	"nines/bench/run/registry"
	"nines/internal/testenv"
	"nines/testbed/support/nodetest"
)

// The arguments with which the test binary runs again.
const (
	asProduction = "stand-in-for-production"
	inSandbox    = "in-sandbox" // follows the flags of the test
)

func TestMain(m *testing.M) {
	if code, mine := pg2pc.Main(os.Args, os.Stderr); mine {
		os.Exit(code)
	}
	if code, mine := sandbox.Main(os.Args, os.Stderr); mine {
		os.Exit(code)
	}
	if slices.Contains(os.Args, asProduction) {
		fmt.Println(standInForProduction())
		os.Exit(1)
	}
	goleak.VerifyTestMain(m)
}

// standInForProduction listens at the address of the other cluster, and prints a line when it is ready and
// one with the source of each connection.
func standInForProduction() error {
	l, err := net.Listen("tcp4", productionAddress)
	for line := "listening"; err == nil; {
		fmt.Println(line)
		var c net.Conn
		if c, err = l.Accept(); err == nil {
			line = c.RemoteAddr().String()
			err = c.Close()
		}
	}
	return err
}

// TestNoServerContactsProduction forms a cluster of each server with the options of another cluster. Each
// node has its own loopback interface, so each gets its own listener in place of that cluster.
func TestNoServerContactsProduction(t *testing.T) {
	for _, sys := range registry.Servers() {
		if sys.Name == "mongodb-sharded" { // its mongod gets the same options as that of mongodb
			continue
		}
		t.Run(sys.Name, func(t *testing.T) {
			binary, err := sys.Program.Find("", "")
			testenv.Require(t, err)
			if slices.Contains(os.Args, inSandbox) {
				formBesideProduction(t, &sys, binary)
				return
			}
			if sys.Lacks != nil {
				testenv.Require(t, sys.Lacks(sys.Effective(nil)))
			}
			_, err = sandbox.Find(t.Context())
			testenv.Require(t, err)
			t.Parallel()
			rerunInSandbox(t)
		})
	}
}

// rerunInSandbox runs the current test again, in a process inside a sandbox that has the argument inSandbox.
func rerunInSandbox(t *testing.T) {
	t.Helper()
	var out strings.Builder
	only := "-test.run=^" + strings.ReplaceAll(t.Name(), "/", "$/^") + "$"
	code, _, err := nodetest.Enter([]string{os.Args[0], "-test.v", only, inSandbox}, &out, &out)
	if code != 0 || err != nil || !strings.Contains(out.String(), "--- PASS: "+t.Name()) {
		t.Errorf("exit code %d, %v:\n%s", code, err, &out)
	} else {
		t.Log(&out)
	}
}

func formBesideProduction(t *testing.T, sys *registry.System, binary string) {
	p := readProduction(t, sys)
	w := p.world()
	w.Site = nodetest.Sandbox(t, w.Nodes...)
	var checks []func(formed bool)
	for _, at := range w.Site.Places() {
		checks = append(checks, listenAsProduction(t, w.Site.(host.Shell), at))
	}
	var given []string
	w.Configured = func(_ string, processes []host.Process) error {
		for _, process := range processes {
			given = append(given, strings.Join(slices.Concat(process.Argv, process.Env), " "))
			given = slices.AppendSeq(given, maps.Values(process.Files))
		}
		return nil
	}
	s, err := sys.Launch(registry.Launch{Settings: p.settings, Binary: binary})
	if err != nil {
		t.Fatal(err)
	}
	c, err := server.Start(s)(w)
	for _, check := range checks {
		check(err == nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Close(); err != nil {
		t.Error(err)
	}
	for _, want := range p.Kept {
		if !strings.Contains(strings.Join(given, "\n"), want) {
			t.Errorf("the nodes lack %q:\n%s", want, strings.Join(given, "\n"))
		}
	}
}

// listenAsProduction starts a listener on a node. The function that it returns connects from that node,
// which shows that the listener can be reached, and checks that no connection came earlier.
func listenAsProduction(t *testing.T, shell host.Shell, at host.Place) (check func(formed bool)) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	output, input := io.Pipe()
	running, err := shell.Start(at.Name, host.Process{Argv: []string{self, asProduction}}, input)
	if err != nil {
		t.Fatal(err)
	}
	go func() { input.CloseWithError(running.Wait()) }()
	lines := bufio.NewScanner(output)
	if !lines.Scan() || lines.Text() != "listening" {
		t.Fatalf("node %s: the listener says %q, %v", at.Name, lines.Text(), lines.Err())
	}
	first := make(chan string, 1)
	go func() {
		lines.Scan()
		first <- lines.Text()
		_, _ = io.Copy(io.Discard, output) // until the site is closed
	}()
	return func(formed bool) {
		own := "" // without a cluster, the site is closed and the listener has ended
		if formed {
			c, err := at.Dial(t.Context(), "tcp4", productionAddress)
			if err != nil {
				t.Fatalf("node %s cannot reach the listener: %v", at.Name, err)
			}
			defer c.Close()
			own = c.LocalAddr().String()
		}
		if source := <-first; source != own {
			t.Errorf("node %s connected to the other cluster from %q", at.Name, source)
		}
	}
}
