package conventions

// A side is a part of the architecture. The recording side and the analysis side do not import each
// other. Both import the shared side, and the commands import all three.
type side string

const (
	shared    side = "shared"
	recording side = "recording"
	analyzing side = "analysis"
	commands  side = "command"
)

// A layer is a set of packages, named by directory. x/... stands for x and everything below it. The
// longest entry that matches a package decides its layer.
type layer struct {
	name string
	side side
	dirs string
}

// The layers that further rules refer to.
const (
	typesLayer   = "types"
	nodesLayer   = "node parts"
	hostsLayer   = "hosts"
	systemsLayer = "systems"
	trialsLayer  = "trials"
)

// rules are the import rules of this module. docs/architecture.md describes them.
var rules = importRules{layers: layers, exceptions: exceptions, libraries: libraries}

// layers are ordered from the lowest up. A package may import its own layer and the layers below it,
// except those of the opposite side. If an import fails, move the code that needs it to a higher layer.
var layers = []layer{
	{typesLayer, shared, "bench internal/base/... internal/measurement/outage internal/measurement/unfinished"},
	{"results", shared, "results/... internal/measurement/checkname internal/measurement/trialkind internal/measurement/trialpart internal/measurement/shard internal/measurement/faulteffect " +
		"internal/measurement/faultrecord internal/measurement/nodestate internal/measurement/belief internal/measurement/divergence internal/measurement/slicerecord " +
		"internal/measurement/machinekind"},

	{"load and faults", recording, "chaos workloads bench/balance bench/watch internal/existing/... internal/kube/... internal/load/... " +
		"adapters/internal/diskfault"},
	{nodesLayer, recording, "adapters/clock adapters/commit adapters/disk adapters/kv adapters/replica/... adapters/system adapters/internal/rpcrule " +
		"internal/protocol/connection internal/protocol/raftcore internal/protocol/raftshard internal/protocol/twophase"},
	{hostsLayer, recording, "adapters/host/... adapters/link adapters/replica/sim adapters/internal/authorities adapters/internal/connstring adapters/internal/stored " +
		"bench/servicetest/internal/... internal/existing/clientfuncs"},
	{systemsLayer, recording, "adapters/... internal/protocol/... docs/example/driver docs/example/mirror docs/example/raftkv"},
	{trialsLayer, recording, "bench/scenario bench/trial"},
	{"assembly", recording, "adapters adapters/controls internal/run/..."},

	{"analysis", analyzing, "analysis/... internal/comparison/rounds internal/comparison/scorecard"},
	{"reports", analyzing, "analysis/report analysis/plot analysis/internal/render analysis/internal/section"},

	{"commands", commands, "cmd/... internal/explore internal/gotest internal/thresholds docs/example/measure"},
}

// sharedPackages are the only exported packages that the recording side and the analysis side share.
const sharedPackages = "bench results/..."

// An exception allows one import that breaks a rule. Only released packages can have one, because the
// code of an internal package can always move.
type exception struct{ from, to, why string }

var exceptions = []exception{
	{"analysis/claims", "bench/scenario", "claims.Parse takes a scenario.Catalog, and returns the scenarios of a claims file"},
	{"analysis/claims", "chaos", "claims.Parse counts the fault injections of those scenarios to choose the number of repeats"},
	{"adapters/server/etcd", "adapters/host/kubernetes", "etcd.Theirs and etcd.Config.Pods return types of that host"},
	{"adapters/server/patroni", "adapters/server/etcd", "the processes of a patroni.Config include etcd, in which Patroni keeps its leader lock"},
	{"adapters/server/patroni/patroniclient", "adapters/server/etcd", "the client reads that lock from the port of that etcd"},
	{"adapters/server/patroni/patroniclient", "adapters/server/etcd/etcdclient", "the replacement of a node replaces its member of that etcd"},
}

// A library is confined to the packages in code, and to the tests and test-support packages in tests.
type library struct{ code, tests string }

// everywhere matches every package.
const everywhere = "..."

// libraries lists every library that this module may import, by import path prefix.
var libraries = map[string]library{
	// Protocol libraries. The benchmarks also run them without their adapters.
	"go.etcd.io/raft/v3":                 {"adapters/etcdraft", "bench"},
	"google.golang.org/protobuf":         {"adapters/etcdraft", "bench"},
	"github.com/hashicorp/raft":          {"adapters/hashiraft docs/example/raftkv", "bench internal/test/fidelity/stockraft"},
	"github.com/hashicorp/go-hclog":      {"adapters/hashiraft docs/example/raftkv", "bench"},
	"github.com/hashicorp/go-msgpack/v2": {tests: "adapters/hashiraft"},

	// Clients of real servers.
	"go.etcd.io/etcd":                {code: "adapters/server/etcd/etcdclient"},
	"google.golang.org/grpc":         {code: "adapters/server/etcd/etcdclient cmd"}, // only Main can set its global logger safely
	"go.uber.org/zap":                {code: "adapters/server/etcd/etcdclient"},
	"github.com/youmark/pkcs8":       {code: "adapters/internal/pgpool"},
	"github.com/jackc/pgservicefile": {code: "adapters/internal/pgpool"},
	"github.com/jackc/pgx": {code: "adapters/server/patroni/patroniclient adapters/server/pg2pc/pg2pcclient " +
		"adapters/internal/connstring adapters/internal/pgpool"},
	"github.com/redis/go-redis/v9":           {code: "adapters/server/redis/redisclient adapters/internal/connstring adapters/internal/wire/redis"},
	"github.com/go-sql-driver/mysql":         {code: "adapters/internal/wire/mysqlclient adapters/internal/connstring"},
	"go.mongodb.org/mongo-driver/v2":         {"adapters/internal/wire/mongoclient adapters/internal/connstring", "internal/test/dbtest"},
	"github.com/nats-io/nats.go":             {code: "adapters/server/nats/natsclient"},
	"github.com/nats-io/nats-server/v2/conf": {code: "adapters/internal/native"},
	"github.com/rabbitmq/amqp091-go":         {code: "adapters/internal/wire/amqpclient"},
	"github.com/go-zookeeper/zk":             {code: "adapters/server/zookeeper/zookeeperclient"},

	// Nodes and hosts.
	"github.com/cespare/xxhash/v2": {code: "adapters/kv internal/protocol/epaxos"},
	"github.com/hanwen/go-fuse/v2": {code: "adapters/host/internal/volume"},
	"github.com/vishvananda":       {code: "adapters/host/..."},
	"k8s.io":                       {code: "internal/kube/... cmd/internal/kubetarget cmd/internal/k8s/k8sjob"},
	"sigs.k8s.io":                  {code: "internal/kube cmd/internal/k8s/k8sjob"},

	// Files. The packages that import YAML parse the files that users write.
	"github.com/HdrHistogram/hdrhistogram-go": {"results", "bench adapters"},
	"github.com/parquet-go/parquet-go":        {code: "results"},
	"github.com/klauspost/compress":           {code: "results analysis/plot"},
	"go.yaml.in/yaml/v4": {"internal/base/redact internal/base/tree adapters/internal/native adapters/internal/sysfile bench/scenario " +
		"analysis/claims analysis/project/rates adapters/host/kubernetes", "cmd conventions internal/run/assembly"},

	// Analysis and output.
	"codeberg.org/go-pdf/fpdf":          {code: "analysis/plot"},
	"gonum.org/v1":                      {code: "analysis/..."},
	"golang.org/x/image":                {code: "analysis/plot"},
	"github.com/anishathalye/porcupine": {"analysis/linear", "analysis/objects"},
	"github.com/olekukonko/tablewriter": {code: "analysis/internal/render"},
	"github.com/prometheus":             {code: "bench/watch"},
	"github.com/alecthomas/kong":        {code: "cmd cmd/internal/cmdline cmd/internal/completion cmd/internal/k8s"},
	"github.com/jotaen/kong-completion": {code: "cmd/internal/completion"},
	"github.com/posener/complete":       {code: "cmd/internal/completion"},
	"github.com/vbauerster/mpb/v8":      {code: "cmd/internal/console"},
	"golang.org/x/term":                 {code: "cmd/..."},
	"golang.org/x/text":                 {code: "internal/base/text"},

	// Extensions of the standard library.
	"golang.org/x/net/http/httpguts": {code: "internal/existing/httppool"},
	"golang.org/x/net/idna":          {code: "internal/existing/httppool"},
	"golang.org/x/sync":              {code: everywhere},
	"golang.org/x/sys":               {code: everywhere},

	// Tests.
	"github.com/cockroachdb/datadriven":        {tests: everywhere},
	"github.com/rogpeppe/go-internal":          {tests: everywhere},
	"github.com/santhosh-tekuri/jsonschema/v6": {tests: everywhere},
	"go.uber.org/goleak":                       {tests: everywhere},
	"golang.org/x/net/nettest":                 {tests: everywhere},
	"golang.org/x/perf":                        {tests: everywhere},
	"golang.org/x/tools":                       {tests: everywhere},
	"pgregory.net/rapid":                       {tests: everywhere},
}
