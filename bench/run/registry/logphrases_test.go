package registry_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"nines/adapters/server"
	"nines/adapters/server/sysfile"
	"nines/bench"
	"nines/bench/run/registry"
)

const consul = "../../../cmd/internal/init/examples/consul.yaml"

// eventsIn returns a function that gives the events in each line of one process of a server.
func eventsIn(t *testing.T, s server.Server, err error) func(line string) []bench.EventKind {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	var phrases server.LogPhrases
	if declared := server.FuncsOf(s).LogPhrases; declared != nil {
		phrases = declared()
	}
	var got []bench.EventKind
	read := phrases.Reader(func(e bench.Event) { got = append(got, e.Kind) })
	return func(line string) []bench.EventKind {
		got = nil
		read(line)
		return got
	}
}

func eventsOfFile(t *testing.T, text string) func(line string) []bench.EventKind {
	t.Helper()
	f, err := sysfile.Parse("db.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	s, err := f.NewServer(nil, "", nil)
	return eventsIn(t, s, err)
}

func eventsOf(t *testing.T, system string) func(line string) []bench.EventKind {
	t.Helper()
	if system == consul {
		text, err := os.ReadFile(consul)
		if err != nil {
			t.Fatal(err)
		}
		return eventsOfFile(t, string(text))
	}
	sys, err := registry.Lookup(system)
	if err != nil {
		t.Fatal(err)
	}
	s, err := sys.Launch(registry.Launch{Settings: sys.Effective(nil)})
	return eventsIn(t, s, err)
}

// Each log is that of one process. A line with a leading + must be reported, and no other.
func TestTransfersAreReadFromTheLog(t *testing.T) {
	other := eventsOfFile(t, "{format: 1, name: db, client: {protocol: redis}}")
	for name, log := range map[string]string{
		"etcd": `
			{"level":"info","msg":"saved snapshot","snapshot-index":11}
			{"level":"info","msg":"sending database snapshot"}
			+{"level":"info","msg":"receiving database snapshot"}
			+{"level":"info","msg":"receiving database snapshot"}
			{"level":"info","msg":"received and saved database snapshot"}`,
		"zookeeper": `
			Learner - Getting a diff from the leader 0x100000007
			+Learner - Getting a snapshot from leader 0x100000646`,
		"redis": `
			* Full resync requested by replica 10.77.0.13:6379
			* MASTER <-> REPLICA sync started
			+* Full resync from master: a483a678:23211695
			# I/O error trying to sync with MASTER: connection lost
			+* Full resync from master: a483a678:24694421
			* MASTER <-> REPLICA sync: Finished with success
			* Successful partial resynchronization with master.`,
		"valkey": `
			+* Full resync from primary: 60e0f06f:0
			+* Dual channel replication: PSYNC is not possible, initialize RDB channel.`,
		"patroni": `
			INFO: trying to bootstrap a new cluster
			+INFO: trying to bootstrap from leader 'n1'
			INFO: bootstrap from leader 'n1' in progress
			ERROR: Error when fetching backup: pg_basebackup exited with code=1
			WARNING: Trying again in 5 seconds
			+INFO: replica has been created using basebackup
			INFO: running pg_rewind from n2
			INFO: reinitialize in progress
			+INFO: replica has been created using basebackup`,
		"galera without data": `
			+WSREP: Prepared IST receiver for 0-394, listening at: tcp://10.77.0.13:4568
			WSREP_SST: [INFO] rsync SST completed on joiner`,
		"galera with data": `
			WSREP_SST: [INFO] rsync SST started on joiner
			WSREP: Prepared IST receiver for 120-394, listening at: tcp://10.77.0.13:4568
			WSREP_SST: [INFO] rsync IST completed on joiner
			WSREP_SST: [INFO] rsync SST completed on donor
			+WSREP_SST: [INFO] rsync SST completed on joiner`,
		"mongodb": `
			{"c":"REPL","msg":"Initial sync started"}
			+{"c":"INITSYNC","msg":"Starting initial sync attempt","attr":{"initialSyncAttempt":1}}`,
		consul: `
			agent.server.snapshot: creating new snapshot
			+agent.server.raft: failed to receive whole snapshot
			+agent.server.raft: copied to local snapshot: bytes=1048576
			agent.server.raft: Installed remote snapshot`,
		"redis-cluster":   `+* Full resync from master: a483a678:23211695`,
		"mongodb-sharded": `+{"c":"INITSYNC","msg":"Starting initial sync attempt"}`,
	} {
		read := eventsOf(t, strings.Fields(name)[0])
		for line := range strings.Lines(log) {
			line, want := strings.CutPrefix(strings.TrimSpace(line), "+")
			if got := read(line); slices.Contains(got, bench.EventReceiving) != want {
				t.Errorf("%s: got %v from: %s", name, got, line)
			}
			if got := other(line); got != nil {
				t.Errorf("a server that declares no phrases got %v from: %s", got, line)
			}
		}
	}
}

func TestInstallationsAreReadFromTheLog(t *testing.T) {
	for system, log := range map[string][]struct {
		line string
		want bench.EventKind
	}{
		"etcd": {
			{"raft INFO: log [committed=2] starts to restore snapshot [index: 40, term: 2]", ""},
			{`{"level":"info","msg":"starting etcd server"}`, ""},
			{`{"level":"info","msg":"saved snapshot","snapshot-index":11}`, ""},
			{`{"level":"info","msg":"log [committed=11] starts to restore snapshot [index: 6011, term: 2]"}`, bench.EventInstalling},
			{`{"level":"info","msg":"applied snapshot","current-snapshot-index":6011}`, bench.EventInstalled},
		},
		"zookeeper": {
			{"Learner - Getting a diff from the leader 0x100000007", ""},
			{"Learner - Learner received UPTODATE message", ""},
			{"Learner - Getting a snapshot from leader 0x100000400", bench.EventInstalling},
			{"Learner - Exception when following the leader", bench.EventInstallAborted},
			{"Learner - Getting a snapshot from leader 0x200000000", bench.EventInstalling},
			{"Learner - Learner received UPTODATE message", bench.EventInstalled},
		},
		"redis": {
			{"* MASTER <-> REPLICA sync started", ""},
			{"* MASTER <-> REPLICA sync: Loading DB in memory", bench.EventInstalling},
			{"* MASTER <-> REPLICA sync started", bench.EventInstallAborted},
			{"* PRIMARY <-> REPLICA sync: Loading DB in memory", bench.EventInstalling},
			{"* PRIMARY <-> REPLICA sync: Finished with success", bench.EventInstalled},
		},
	} {
		read := eventsOf(t, system)
		for _, c := range log {
			got := slices.DeleteFunc(read(c.line), func(k bench.EventKind) bool { return k == bench.EventReceiving })
			if (len(got) > 0 || c.want != "") && !slices.Equal(got, []bench.EventKind{c.want}) {
				t.Errorf("%s, %s: got %v, want %q", system, c.line, got, c.want)
			}
		}
	}
}
