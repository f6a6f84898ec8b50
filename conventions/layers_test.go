package conventions

// A folder may import itself and the folders that it lists.
type folder struct{ dirs, imports string }

// folders go from the lowest up, and the first that has a package counts. x/... stands for x and everything below it.
// If an import fails, move the code that needs it to a higher folder.
var folders = []folder{
	{"internal/...", ""},
	{"bench bench/internal/sendwindow", "internal/..."}, // the shared types
	{"results/...", "internal/... bench"},
	{"workloads/...", "internal/... bench results/..."},
	{"chaos/...", "internal/... bench results/..."},
	{"analysis/...", "internal/... bench results/..."},
	{"adapters/...", "internal/... bench results/... workloads/... chaos/..."},
	{"bench/...", "internal/... results/... workloads/... chaos/... analysis/... adapters/..."},
	{"cmd/... docs/... testbed/... conventions", everywhere},
}

// A ban forbids imports that the folders allow.
type ban struct{ from, to, why string }

var bans = []ban{
	{"bench/scenario bench/trial bench/run/...", "analysis/...", "what records a history does not judge it"},
	{"bench/scenario bench/trial", "workloads adapters/host/... adapters/protocol/... adapters/server/... bench/run/...",
		"a trial receives its system, host and workload from its caller"},
	{"adapters/clock adapters/commit adapters/disk adapters/kv adapters/replica adapters/system adapters/host/...",
		"adapters/protocol/... adapters/server/...", "hosts and the parts of a node serve every system"},
	{"adapters/protocol/...", "adapters/host/... adapters/link adapters/server/...", "a protocol knows only the parts of a node"},
	{"adapters/server/...", "adapters/protocol/... adapters/host/inproc adapters/host/sandbox adapters/host/ssh", "a server runs on any host"},
	{"analysis/internal/section analysis/internal/view", "analysis/plot", "tables take their values from package view, and not from charts"},
}
