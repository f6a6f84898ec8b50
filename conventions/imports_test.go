package conventions

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// A layer lists what a package may import beyond the standard library. Packages of this module are named
// by directory, and libraries by import path prefix. Tests may also import the package itself,
// allowedInTests, and the entries of the tests field.
type layer struct {
	dir   string
	ours  string
	libs  string
	tests string // further packages and libraries that only the tests may import
}

// layers lists the allowed imports, from the lowest layer up. Every new package needs a row. Reconsider
// the design before allowing a new import.
var layers = []layer{
	// The core types and the load engine. Its benchmarks run every system both directly and through the
	// engine, to measure the engine's overhead.
	{dir: "bench", ours: "internal/hrtimer", tests: "adapters/... bench/balance bench/benchtest workloads chaos results " +
		"go.etcd.io/raft/v3 google.golang.org/protobuf github.com/hashicorp/raft github.com/hashicorp/go-hclog " +
		"github.com/HdrHistogram/hdrhistogram-go"},
	{dir: "bench/balance", ours: "bench internal/eventloop"},
	{dir: "workloads", ours: "bench"},
	{dir: "chaos", ours: "bench internal/command"},
	{dir: "bench/watch", ours: "bench", libs: "github.com/prometheus/client_golang", tests: "github.com/prometheus/common"},
	{dir: "results", ours: "bench internal/radixsort internal/table", libs: "github.com/HdrHistogram/hdrhistogram-go github.com/parquet-go/parquet-go github.com/klauspost/compress",
		tests: "golang.org/x/perf"},
	{dir: "results/history/edn"},
	{dir: "internal/text", libs: "golang.org/x/text"},
	{dir: "internal/table", ours: "bench"},
	{dir: "internal/tree", ours: "internal/table", libs: "go.yaml.in/yaml/v4"},
	{dir: "internal/command", ours: "internal/environ"},
	{dir: "internal/environ"},
	{dir: "internal/rbac"},
	{dir: "internal/humanize"},
	{dir: "internal/testenv"},
	{dir: "internal/testenv/noise", ours: "analysis"},
	{dir: "internal/testenv/report", ours: "internal/testenv"},
	{dir: "internal/redact", libs: "go.yaml.in/yaml/v4"},
	{dir: "internal/hrtimer"},
	{dir: "internal/eventloop"},
	{dir: "internal/radixsort"},
	{dir: "internal/outage"},
	{dir: "internal/reconnect", ours: "bench results internal/outage"},
	{dir: "internal/footprint", ours: "internal/humanize"},
	{dir: "internal/spill", ours: "bench"},
	{dir: "internal/agent", ours: "bench internal/spill", tests: "analysis results"},
	{dir: "results/history/internal/requestlog", ours: "bench results internal/spill internal/table"},
	{dir: "results/history", ours: "bench results results/history/internal/requestlog results/history/edn internal/table internal/text", tests: "analysis"},

	// A scenario is validated against a catalog that the caller supplies, so this package imports no
	// system, host or workload.
	{dir: "bench/scenario", ours: "internal/command bench chaos internal/table internal/text internal/tree", libs: "go.yaml.in/yaml/v4"},
	// A trial imports no system or workload either, but its tests run real ones.
	{dir: "bench/trial", ours: "internal/reconnect bench chaos results internal/eventloop", tests: "adapters/... analysis analysis/linear analysis/stats bench/balance workloads"},

	// Hosts, which run the nodes. They may import chaos for the parameters of faults.
	{dir: "internal/diskfault", ours: "chaos internal/eventloop"},
	{dir: "adapters/disk", ours: "chaos internal/eventloop internal/diskfault", libs: "golang.org/x/sys"},
	{dir: "adapters/clock", ours: "chaos internal/eventloop"},
	{dir: "adapters/link", ours: "chaos internal/eventloop internal/hrtimer"},
	{dir: "adapters/kv", ours: "bench", libs: "github.com/cespare/xxhash/v2"},
	{dir: "adapters/machine", ours: "bench adapters/kv"},
	{dir: "adapters/replica", ours: "bench adapters/disk adapters/kv internal/eventloop", tests: "adapters/link adapters/host/inproc"},
	{dir: "adapters/replica/step", ours: "bench adapters/clock adapters/disk adapters/kv adapters/replica internal/eventloop", tests: conformance},
	{dir: "adapters/replica/sim", ours: "bench adapters/disk adapters/kv adapters/replica adapters/replica/step", tests: "analysis/linear analysis/txn"},
	{dir: "adapters/host", ours: "internal/environ bench chaos adapters/disk adapters/link adapters/replica"},
	{dir: "adapters/internal/pgpool", ours: "adapters/host adapters/internal/connstring", libs: "github.com/jackc/pgx/v5"},
	{dir: "adapters/internal/connstring", libs: "github.com/jackc/pgx/v5 github.com/redis/go-redis/v9 github.com/go-sql-driver/mysql go.mongodb.org/mongo-driver/v2"},
	{dir: "adapters/host/endpoints", ours: "adapters/host adapters/internal/connstring"},
	{dir: "adapters/host/kubernetes", ours: "internal/podtemplate internal/rbac bench chaos adapters/host adapters/host/internal/agent adapters/host/internal/remote adapters/host/internal/gzipfile adapters/host/kubernetes/internal/api", libs: "go.yaml.in/yaml/v4", tests: "adapters/host/ssh adapters/host/kubernetes/internal/api/apitest"},
	{dir: "adapters/host/kubernetes/internal/api", ours: "internal/kubeconfig", libs: "k8s.io", tests: "adapters/host/kubernetes/internal/api/apitest"},
	{dir: "internal/kubeconfig", libs: "k8s.io"},
	{dir: "internal/podtemplate", ours: "internal/text", libs: "k8s.io sigs.k8s.io"},
	{dir: "internal/kubetarget", ours: "internal/kubeconfig results", libs: "k8s.io"},
	{dir: "adapters/host/kubernetes/internal/api/apitest"},
	{dir: "adapters/host/inproc", ours: "bench chaos adapters/host adapters/clock adapters/disk adapters/link adapters/replica internal/diskfault internal/eventloop", tests: "adapters/single adapters/raft adapters/kv"},
	{dir: "adapters/host/hosttest", ours: "bench chaos adapters/host adapters/host/inproc adapters/replica", libs: "golang.org/x/sys"},
	{dir: "adapters/host/internal/namespace", libs: "golang.org/x/sys"},
	{dir: "adapters/host/internal/volume", ours: "chaos internal/diskfault", libs: "golang.org/x/sys github.com/hanwen/go-fuse/v2"},
	{dir: "adapters/host/internal/local", ours: "internal/environ chaos adapters/host adapters/host/internal/namespace adapters/host/internal/volume"},
	{dir: "adapters/host/internal/gzipfile"},
	{dir: "adapters/host/internal/relay", ours: "chaos adapters/link", libs: "golang.org/x/sys github.com/vishvananda/netlink github.com/vishvananda/netns"},
	{dir: "adapters/host/sandbox", ours: "chaos adapters/host adapters/host/internal/namespace adapters/host/internal/local adapters/host/sandbox/internal/lan",
		tests: "analysis bench bench/balance bench/trial results workloads adapters/host/hosttest golang.org/x/sys"},
	{dir: "adapters/host/sandbox/internal/lan", ours: "chaos adapters/host/internal/relay adapters/link", libs: "github.com/vishvananda/netlink",
		tests: "adapters/host/internal/namespace"},
	{dir: "adapters/host/ssh", ours: "internal/environ adapters/host adapters/host/internal/agent adapters/host/internal/remote", libs: "golang.org/x/sys",
		tests: "chaos adapters/host/hosttest adapters/host/ssh/sshtest adapters/server/servertest"},
	{dir: "adapters/host/internal/remote", ours: "chaos adapters/host adapters/host/internal/agent adapters/host/internal/gzipfile"},
	{dir: "adapters/host/internal/agent", ours: "chaos adapters/host adapters/host/internal/namespace adapters/host/internal/local adapters/host/internal/reroute adapters/host/internal/relay adapters/link"},
	{dir: "adapters/host/internal/reroute", ours: "chaos adapters/host/internal/relay adapters/link", libs: "golang.org/x/sys github.com/vishvananda/netlink"},
	{dir: "adapters/host/ssh/sshtest", ours: "adapters/host adapters/host/internal/namespace adapters/host/internal/local adapters/host/internal/relay",
		libs: "golang.org/x/sys github.com/vishvananda/netlink"},

	// Real servers, each with its client in a package of its own.
	{dir: "adapters/server", ours: "internal/reconnect internal/footprint internal/environ bench chaos adapters/host", tests: "adapters/server/servertest"},
	{dir: "adapters/server/servertest", ours: "analysis bench bench/scenario bench/trial chaos adapters/host adapters/host/endpoints adapters/host/sandbox adapters/server/route internal/assembly"},
	{dir: "adapters/server/route", ours: "internal/environ bench adapters/host"},
	{dir: "adapters/server/etcd", ours: "adapters/host adapters/host/endpoints adapters/host/kubernetes adapters/server/route", tests: "adapters/replica"},
	{dir: "adapters/server/etcd/etcdclient", ours: "adapters/kv internal/reconnect internal/footprint bench adapters/host adapters/server/etcd adapters/server/route",
		libs:  "go.etcd.io/etcd google.golang.org/grpc go.uber.org/zap",
		tests: "adapters/replica adapters/server adapters/server/servertest analysis"},
	{dir: "adapters/server/patroni", ours: "adapters/internal/native internal/environ adapters/host adapters/server/etcd adapters/server/route"},
	{dir: "adapters/server/patroni/patroniclient", ours: "adapters/kv internal/reconnect internal/footprint adapters/internal/pgpool bench adapters/host adapters/server/etcd adapters/server/patroni adapters/server/route",
		libs: "github.com/jackc/pgx/v5", tests: "adapters/replica adapters/server adapters/server/servertest"},
	{dir: "adapters/server/nats", ours: "adapters/internal/native adapters/host adapters/host/endpoints"},
	{dir: "adapters/server/nats/natsclient", ours: "internal/reconnect internal/footprint bench adapters/host adapters/server/nats adapters/server/route", libs: "github.com/nats-io/nats.go",
		tests: "adapters/host/endpoints adapters/server adapters/server/servertest"},
	{dir: "adapters/server/pg2pc", ours: "adapters/host"},
	{dir: "adapters/server/pg2pc/pg2pcclient", ours: "bench adapters/commit adapters/host adapters/kv adapters/server/pg2pc", libs: "github.com/jackc/pgx",
		tests: "adapters/replica adapters/server adapters/server/servertest"},
	{dir: "adapters/server/redis", ours: "adapters/host adapters/host/endpoints adapters/server/route"},
	{dir: "adapters/server/redis/redisclient", ours: "internal/reconnect internal/footprint adapters/internal/connstring bench adapters/host adapters/server/redis adapters/server/route", libs: "github.com/redis/go-redis/v9",
		tests: "adapters/server adapters/server/servertest analysis"},
	{dir: "adapters/server/zookeeper", ours: "adapters/host adapters/host/endpoints"},
	{dir: "adapters/server/zookeeper/zookeeperclient", ours: "internal/reconnect internal/footprint bench adapters/host adapters/server/route adapters/server/zookeeper", libs: "github.com/go-zookeeper/zk",
		tests: "adapters/server adapters/server/servertest"},
	{dir: "adapters/server/clients", ours: "adapters adapters/server"},
	{dir: "adapters/internal/native", ours: "adapters/host internal/tree", libs: "go.yaml.in/yaml/v4 github.com/nats-io/nats-server/v2/conf"},

	// System files, and their clients by wire protocol.
	{dir: "adapters/internal/wire", ours: "bench adapters/host"},
	{dir: "adapters/internal/wire/postgres", ours: "bench adapters/host adapters/internal/connstring adapters/internal/pgpool adapters/internal/wire adapters/server/patroni/... internal/reconnect",
		libs: "github.com/jackc/pgx/v5", tests: "adapters/server/servertest"},
	{dir: "adapters/internal/wire/redis", ours: "bench adapters/host adapters/internal/wire adapters/server/redis/... internal/command internal/footprint internal/reconnect",
		libs: "github.com/redis/go-redis/v9", tests: "adapters/server/servertest"},
	{dir: "adapters/internal/wire/database", ours: "bench adapters/host adapters/kv adapters/server/route internal/footprint internal/reconnect",
		tests: "adapters/host/endpoints adapters/internal/wire/... adapters/server/servertest internal/dbtest"},
	{dir: "internal/dbtest", ours: "adapters/server/servertest internal/testenv", libs: "go.mongodb.org/mongo-driver/v2"},
	{dir: "adapters/internal/wire/mongoclient", ours: databaseClientDeps, libs: "go.mongodb.org/mongo-driver/v2"},
	{dir: "adapters/internal/wire/mysqlclient", ours: databaseClientDeps, libs: "github.com/go-sql-driver/mysql"},
	{dir: "adapters/internal/wire/etcd", ours: "bench adapters/host adapters/internal/wire adapters/server/etcd/... internal/footprint internal/reconnect", tests: "adapters/server/servertest"},
	{dir: "adapters/internal/wire/httpclient", ours: "bench adapters/host adapters/host/endpoints adapters/internal/wire internal/reconnect"},
	{dir: "adapters/internal/jsonlines", ours: "bench"},
	{dir: "adapters/internal/wire/driver", ours: "bench adapters/host adapters/internal/wire adapters/internal/jsonlines internal/command", libs: "golang.org/x/sync"},
	{dir: "adapters/internal/maelstrom", ours: "bench chaos adapters/host adapters/link adapters/server adapters/internal/wire adapters/internal/jsonlines",
		libs: "golang.org/x/sync", tests: "adapters/server/servertest analysis"},
	{dir: "adapters/internal/sysfile", ours: "bench chaos results adapters/host adapters/host/endpoints adapters/server adapters/internal/maelstrom adapters/internal/wire adapters/internal/wire/... " +
		"internal/footprint internal/reconnect internal/command internal/table internal/tree", libs: "go.yaml.in/yaml/v4", tests: "adapters/server/servertest"},

	// The systems. None imports another system, chaos, or its host. Only a protocol's adapter imports
	// its library.
	{dir: "adapters/null", ours: "bench"},
	{dir: "adapters/single", ours: "bench adapters/disk adapters/kv adapters/replica internal/eventloop", tests: conformance},
	{dir: "adapters/etcdraft", ours: protocolDeps,
		libs: "go.etcd.io/raft/v3 google.golang.org/protobuf", tests: conformance + " adapters/replica/sim"},
	{dir: "adapters/hashiraft", ours: "bench adapters/disk adapters/kv adapters/replica",
		libs:  "github.com/hashicorp/raft github.com/hashicorp/go-hclog",
		tests: conformance + " github.com/hashicorp/go-msgpack/v2"},
	{dir: "adapters/omnipaxos", ours: protocolDeps, tests: protocolTestDeps},
	{dir: "adapters/paxos", ours: protocolDeps, tests: protocolTestDeps},
	{dir: "adapters/raft", ours: protocolDeps, tests: protocolTestDeps},
	{dir: "adapters/commit", ours: protocolDeps, tests: protocolTestDeps},
	{dir: "adapters/commit/committest", ours: protocolDeps + " adapters/commit adapters/replica/sim analysis/txn"},
	{dir: "adapters/twopc", ours: protocolDeps + " adapters/commit", tests: protocolTestDeps + " adapters/commit/committest"},
	{dir: "adapters/threepc", ours: protocolDeps + " adapters/commit", tests: protocolTestDeps + " adapters/commit/committest"},
	{dir: "adapters/paxoscommit", ours: protocolDeps + " adapters/commit", tests: protocolTestDeps},
	// The negative controls. They wrap the correct systems, and use the workloads that expose their
	// bugs.
	{dir: "adapters/controls", ours: "bench results workloads adapters/replica adapters/replica/step adapters/replica/sim " +
		"adapters/paxos adapters/raft adapters/etcdraft adapters/commit adapters/twopc adapters/threepc", tests: "analysis"},
	{dir: "docs/example/driver"},
	{dir: "docs/example/measure", ours: "analysis analysis/linear bench results workloads"},
	{dir: "docs/example/mirror", ours: "bench adapters/disk adapters/kv adapters/replica", tests: conformance + " bench/benchtest"},

	// The conformance suite, and the table of systems.
	{dir: "adapters/adaptertest", ours: "bench chaos analysis/linear analysis/txn adapters/disk adapters/host/inproc adapters/link adapters/replica"},
	{dir: "adapters", ours: "adapters/internal/sysfile adapters/internal/wire/... internal/footprint adapters/internal/connstring adapters/internal/native adapters/server/... bench chaos results " +
		"adapters/host adapters/host/kubernetes adapters/host/endpoints adapters/host/inproc adapters/replica adapters/replica/sim adapters/controls " +
		"adapters/null adapters/single adapters/etcdraft adapters/hashiraft adapters/omnipaxos adapters/replica/step " +
		"adapters/paxos adapters/raft adapters/commit adapters/twopc adapters/threepc adapters/paxoscommit"},

	// From the files of a run to its report.
	{dir: "analysis/linear", ours: "bench", libs: "github.com/anishathalye/porcupine"},
	{dir: "analysis/txn", ours: "internal/humanize bench"},
	{dir: "analysis/objects", ours: "bench analysis/linear analysis/txn", tests: "github.com/anishathalye/porcupine"},
	{dir: "analysis/stats", libs: "gonum.org/v1/gonum"},
	{dir: "analysis", ours: "bench internal/outage internal/radixsort internal/spill results analysis/linear analysis/objects analysis/stats analysis/txn", tests: "analysis/internal/metric golang.org/x/perf"},
	{dir: "analysis/calibration", ours: "bench results analysis analysis/stats"},
	{dir: "analysis/episodes", ours: "results analysis analysis/stats"},
	{dir: "analysis/project", ours: "bench internal/table analysis analysis/episodes analysis/stats", libs: "gonum.org/v1/gonum", tests: "results"},
	{dir: "analysis/project/rates", ours: "bench analysis/project internal/tree", libs: "go.yaml.in/yaml/v4", tests: "chaos"},
	{dir: "analysis/saturation", ours: "results analysis analysis/stats", libs: "gonum.org/v1/gonum/optimize", tests: "bench"},
	{dir: "analysis/plot", ours: "bench analysis analysis/episodes analysis/project analysis/saturation analysis/stats analysis/internal/metric analysis/internal/view", libs: "gonum.org/v1/plot golang.org/x/image", tests: "results analysis/plot/plottest"},
	{dir: "analysis/plot/plottest", ours: "bench results analysis"},
	{dir: "analysis/internal/significance", ours: "analysis/stats"},
	{dir: "analysis/internal/metric", ours: "bench results analysis analysis/episodes"},
	{dir: "analysis/internal/view", ours: "results analysis analysis/episodes analysis/stats analysis/internal/metric analysis/internal/significance"},
	{dir: "analysis/internal/criterion", ours: "internal/outage bench results analysis analysis/episodes analysis/stats analysis/internal/metric analysis/internal/view"},
	{dir: "analysis/threshold", ours: "results analysis analysis/internal/criterion analysis/internal/metric analysis/internal/view"},
	{dir: "analysis/compare", ours: "analysis/internal/criterion bench results analysis analysis/episodes analysis/stats analysis/internal/metric analysis/internal/significance", tests: "analysis/plot/plottest"},
	{dir: "analysis/claims", ours: "bench bench/scenario chaos analysis analysis/compare internal/tree", libs: "go.yaml.in/yaml/v4", tests: "results internal/assembly"},
	{dir: "analysis/internal/nodelog", ours: "bench results"},
	{dir: "analysis/internal/section", ours: "analysis/txn bench results analysis analysis/calibration analysis/claims analysis/compare analysis/episodes analysis/plot analysis/project analysis/saturation analysis/stats " +
		"analysis/internal/metric analysis/internal/view"},
	{dir: "analysis/internal/render", ours: "bench results analysis analysis/compare analysis/plot analysis/project analysis/internal/metric analysis/internal/nodelog analysis/internal/section analysis/internal/view",
		libs: "github.com/olekukonko/tablewriter"},
	{dir: "analysis/report", ours: "results analysis analysis/calibration analysis/claims analysis/compare analysis/episodes analysis/plot analysis/project analysis/saturation " +
		"analysis/internal/render analysis/internal/section analysis/internal/view", tests: "bench analysis/internal/metric analysis/plot/plottest"},

	// Probes for an existing service, used by nines watch.
	{dir: "internal/service", ours: "internal/reconnect bench internal/command"},

	// Synthetic systems with a known yearly downtime, for validating projections.
	{dir: "internal/knownyear", ours: "analysis/project analysis/stats"},

	// Package assembly resolves the names in a scenario, and the commands build on it.
	{dir: "internal/assembly", ours: "internal/podtemplate internal/rbac internal/eventloop internal/footprint analysis/threshold bench bench/balance bench/scenario bench/trial workloads chaos results adapters " +
		"adapters/disk adapters/host adapters/host/endpoints adapters/host/inproc adapters/host/kubernetes adapters/host/sandbox adapters/host/ssh adapters/server adapters/server/route adapters/link adapters/replica adapters/controls internal/agent"},
	{dir: "internal/virtualtime", ours: "bench bench/trial internal/assembly"},
	{dir: "bench/benchtest", ours: "adapters adapters/host/inproc adapters/replica analysis analysis/threshold bench bench/scenario bench/trial chaos internal/assembly internal/virtualtime results",
		tests: "docs/example/mirror"},
	{dir: "cmd/nines/internal/k8sjob", ours: "adapters/host/kubernetes internal/assembly internal/podtemplate internal/rbac internal/text results", libs: "k8s.io sigs.k8s.io"},
	{dir: "cmd/nines/...", ours: "internal/rbac internal/reconnect internal/footprint internal/virtualtime cmd/nines/... internal/hrtimer internal/environ internal/kubeconfig internal/kubetarget internal/agent internal/assembly internal/command internal/knownyear internal/service internal/outage adapters/host adapters/host/endpoints adapters/host/kubernetes adapters/host/sandbox adapters/host/ssh adapters/server/... bench bench/balance bench/scenario bench/trial bench/watch workloads chaos results results/history adapters " +
		"adapters/controls analysis analysis/calibration analysis/claims analysis/compare analysis/episodes analysis/project analysis/project/rates analysis/report analysis/saturation analysis/threshold internal/table internal/text",
		libs:  "github.com/alecthomas/kong github.com/jotaen/kong-completion github.com/posener/complete github.com/vbauerster/mpb/v8 golang.org/x/term golang.org/x/sys",
		tests: "analysis/stats github.com/santhosh-tekuri/jsonschema/v6 go.yaml.in/yaml/v4 analysis/plot/plottest internal/dbtest adapters/replica adapters/host/ssh/sshtest"},
	{dir: "conventions", tests: "analysis results golang.org/x/perf golang.org/x/tools/go/packages"},
}

// conformance lists the packages that a system's tests need to run it on its host.
const conformance = "chaos adapters/adaptertest adapters/host/inproc adapters/link analysis/linear analysis/txn"

// protocolDeps lists the imports of a protocol implemented here. protocolTestDeps adds those of its
// tests, for golden scripts and simulated clusters.
const (
	protocolDeps     = "bench adapters/disk adapters/kv adapters/replica adapters/replica/step"
	protocolTestDeps = conformance + " adapters/replica/sim analysis/txn github.com/cockroachdb/datadriven"
)

// databaseClientDeps lists the imports of a wire protocol that builds on package database.
const databaseClientDeps = "bench adapters/host adapters/host/endpoints adapters/internal/connstring adapters/internal/wire adapters/internal/wire/database internal/reconnect"

// allowedEverywhere lists the formatting and redaction packages, which any package may import.
const allowedEverywhere = "internal/humanize internal/redact"

// allowedInTests lists what any test may import.
const allowedInTests = "go.uber.org/goleak pgregory.net/rapid nines/internal/testenv nines/internal/testenv/noise"

// confined maps libraries to the only packages that may import them, regardless of layers. The
// benchmarks also run the protocol libraries directly.
var confined = map[string]string{
	"go.etcd.io/raft/v3":                      "adapters/etcdraft bench",
	"go.etcd.io/etcd":                         "adapters/server/etcd/etcdclient",
	"github.com/jackc/pgx":                    "adapters/server/patroni/patroniclient adapters/server/pg2pc/pg2pcclient adapters/internal/connstring adapters/internal/pgpool adapters/internal/wire/postgres",
	"github.com/redis/go-redis/v9":            "adapters/server/redis/redisclient adapters/internal/connstring adapters/internal/wire/redis",
	"github.com/go-sql-driver/mysql":          "adapters/internal/wire/mysqlclient adapters/internal/connstring",
	"go.mongodb.org/mongo-driver/v2":          "adapters/internal/wire/mongoclient adapters/internal/connstring internal/dbtest",
	"github.com/nats-io/nats.go":              "adapters/server/nats/natsclient",
	"github.com/go-zookeeper/zk":              "adapters/server/zookeeper/zookeeperclient",
	"github.com/hashicorp/raft":               "adapters/hashiraft bench",
	"gonum.org/v1":                            "analysis/...",
	"github.com/anishathalye/porcupine":       "analysis/linear analysis/objects", // package objects imports it only in its tests
	"github.com/olekukonko/tablewriter":       "analysis/internal/render",
	"github.com/HdrHistogram/hdrhistogram-go": "results bench",
	"github.com/parquet-go/parquet-go":        "results",
	"go.yaml.in/yaml/v4":                      "internal/redact internal/tree adapters/internal/native adapters/internal/sysfile bench/scenario analysis/claims analysis/project/rates adapters/host/kubernetes/... cmd/nines", // these packages parse the YAML files that users write
	"github.com/alecthomas/kong":              "cmd/nines",
	"github.com/vbauerster/mpb/v8":            "cmd/nines/internal/console",
	"github.com/vishvananda":                  "adapters/host/...",
}

func TestImports(t *testing.T) {
	reportViolations(t, imports(ourPackages(t), layers))
}

func reportViolations(t *testing.T, complaints []string) {
	t.Helper()
	for _, c := range complaints {
		t.Error(c)
	}
}

// imports checks the imports of the packages against the rows.
func imports(ps []*pkg, rows []layer) []string {
	var out []string
	for _, p := range ps {
		i := slices.IndexFunc(rows, func(l layer) bool { return covers(l.dir, p.dir) })
		if i < 0 {
			out = append(out, fmt.Sprintf("%s: no row in layers says what this package may import", p.dir))
			continue
		}
		for _, f := range p.files {
			for _, path := range f.imports() {
				if !rows[i].allows(path, f.test) {
					out = append(out, fmt.Sprintf("%s: must not import %s (see layers in conventions/imports_test.go)", f.name, path))
				}
				if lib, where := confinement(path); lib != "" && !covers(where, p.dir) {
					out = append(out, fmt.Sprintf("%s: imports %s, which is for %s alone", f.name, lib, where))
				}
			}
		}
	}
	for _, l := range rows {
		if !slices.ContainsFunc(ps, func(p *pkg) bool { return covers(l.dir, p.dir) }) {
			out = append(out, fmt.Sprintf("layers has a row for %s, which is no package", l.dir))
		}
	}
	return out
}

func (l *layer) allows(path string, test bool) bool {
	own, ours := strings.CutPrefix(path, module+"/")
	switch {
	case !ours && !strings.Contains(strings.Split(path, "/")[0], "."): // the standard library
		return true
	case ours && covers(l.ours+" "+allowedEverywhere, own), !ours && below(l.libs, path):
		return true
	case !test:
		return false
	case ours:
		return own == l.dir || covers(l.tests, own) || below(allowedInTests, path)
	default:
		return below(l.tests, path) || below(allowedInTests, path)
	}
}

// confinement finds the confined library that path belongs to.
func confinement(path string) (lib, where string) {
	for lib, where := range confined {
		if below(lib, path) {
			return lib, where
		}
	}
	return "", ""
}

// covers reports whether dir is in the list, where x/... stands for x and everything below it.
func covers(list, dir string) bool {
	return slices.ContainsFunc(strings.Fields(list), func(item string) bool {
		top, all := strings.CutSuffix(item, "/...")
		return dir == top || all && strings.HasPrefix(dir, top+"/")
	})
}

// below reports whether path equals or is below an entry of the list.
func below(list, path string) bool {
	return slices.ContainsFunc(strings.Fields(list), func(item string) bool {
		return path == item || strings.HasPrefix(path, item+"/")
	})
}
