// Package servicetest benchmarks an ordinary Go key-value service under faults, and searches for faults that break it.
//
// The nodes run in the test's process, in virtual time, on an in-memory network that behaves like TCP. The service
// keeps its own transport and API. It only has to listen and dial with the functions of its [Node].
// If virtual time sticks, as it does on a mutex that is held across a wait, the test goes on in real time.
// docs/guides/go-services.md is the guide.
//
// Two environment variables apply. NINES_SET overrides fields of the scenario, as in NINES_SET='nodes=5; time=real'.
// NINES_SEARCH replaces [Service.SearchFor], and NINES_SEARCH=0 runs only the saved findings.
//
// A trial begins when every Start has returned and the nodes are one cluster: each node that serves reads must return a
// value that was written through another.
//
// Patching the runtime to count a wait for a mutex as idle is no remedy: virtual time would race ahead, and a correct
// service would seem to hang.
//
// # Less common needs
//
//   - TLS: virtual time starts at the next full hour, so current certificates are valid if they last two more hours. Set
//     ServerName if they do not name n1, n2 and so on.
//   - rpc.DialHTTP takes no dialer. Copy dialHTTP from this package's guide_test.go, which does.
//   - Values have 100 bytes, and keys have 20. The Scenario "workload: {value_size: 16}" gives the shortest values.
//   - Every trial creates new logs, so a service that preallocates its log should use small segments, such as 1 MiB.
package servicetest

import (
	"context"
	"io"
	"net"
	"testing"
	"time"

	"nines/bench"
	"nines/bench/internal/gotest"
)

// A Service says how to start a node of a key-value service, and how to send it requests. By default it is expected
// to be linearizable, to keep every acknowledged write, and to stay available while a majority is connected.
type Service struct {
	// Start starts a node, or restarts it with the files that it left in its directory. All nodes start at the same
	// time. After an error, the node is started again a second later.
	//
	// Closing the result should end the node's goroutines. In a crash, the node has lost its network and its directory
	// by then.
	Start func(Node) (io.Closer, error)
	// Client returns a client of the node with this name. It must make all its connections with dial.
	Client func(node string, dial Dialer) (Client, error)
	// Leader, if set, reports whether a node considers itself the leader. It gets the result of Start, and must not
	// block. Faults such as crash(leader) need it.
	Leader func(node io.Closer) bool

	// NoFailover means that the service needs all its nodes, so that a search expects progress only after healing.
	NoFailover bool
	// Scenario has further fields of a scenario file in YAML, such as "nodes: 5" or "time: real". The name of the
	// system there is service.
	Scenario string
	// SearchFor bounds [Explore]. The default is one minute, and finishing the last trial or shrinking a finding takes more.
	SearchFor time.Duration
}

// A Node is the environment of one process of the service.
type Node struct {
	Name  string   // n1, n2 and so on; it is also the node's host name
	Peers []string // the names of all nodes, including this one
	// Listen replaces [net.Listen]. Each node has its own ports.
	Listen func(network, address string) (net.Listener, error)
	Dial   Dialer
	// Dir is the node's directory. After a restart it has another path, and the same files.
	Dir string
	// Log is kept with the results of the trial.
	Log io.Writer
}

// A Dialer replaces [net.Dialer.DialContext], for addresses such as "n2:8080".
type Dialer = func(ctx context.Context, network, address string) (net.Conn, error)

// A Client sends one request at a time to one node. If it is also an [io.Closer], it is closed after its last request.
// Keys and values consist of letters, digits and hyphens.
//
// An error leaves the outcome of a Put unknown, unless it wraps [ErrRejected] or nothing was sent. A Put with an unknown
// outcome is never sent again. If the client itself retries it, the service must remove duplicates.
type Client interface {
	// Get returns the value of a key, or "" and no error if the key does not exist.
	Get(ctx context.Context, key string) (value string, err error)
	Put(ctx context.Context, key, value string) error
}

// ErrRejected is wrapped by the error of a request that certainly had no effect, such as one that a follower refuses.
// The request then goes to the other nodes.
var ErrRejected = bench.ErrRejected

// Benchmark runs a sub-benchmark for each fault, which is written in the fault language. The default is crash(leader)
// and isolate(leader). Without [Service.Leader], their target is n1.
//
// One iteration is one trial, in which the fault lasts 10 s. The metrics are write-downtime-sec, good-%, failed-%,
// lost-writes/op and p99-sec, and the unit virtual-time or real-time names the clock.
// A consistency violation or an invalid trial fails the benchmark. With
// go test -artifacts, every trial leaves its report.
func Benchmark(b *testing.B, s Service, faults ...string) {
	b.Helper()
	suite, err := s.benchmarkSuite(faults)
	if err != nil {
		b.Fatal(err)
	}
	suite.Benchmark(b)
}

// Explore searches for a schedule of faults that breaks the service, and fails the test with the first that it finds.
// kinds, such as "crash" and "isolate", replace the default of all kinds of fault that can be injected.
//
// The shrunk schedule is saved below testdata/nines, and so is that of a panic or a hang. From then on it runs before the
// search, as a regression test. Explore sets GOMAXPROCS to 1 while a trial runs, so the test should not be parallel.
func Explore(t testing.TB, s Service, kinds ...string) {
	t.Helper()
	suite, err := s.suite()
	if err != nil {
		t.Fatal(err)
	}
	suite.Explore(t, gotest.Search{For: s.SearchFor, Faults: kinds})
}
