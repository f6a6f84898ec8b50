//go:build unix

package dbtest

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"testing"

	"nines/internal/command"
	"nines/internal/testenv"
	"nines/testbed/support/nodetest"
)

// MySQLProgram returns the path of one of MySQL's programs, although MariaDB's may precede it on the PATH.
func MySQLProgram(t testing.TB, name string) string {
	t.Helper()
	path, err := command.Namesake("MariaDB").Find(command.InDirectories(name, filepath.SplitList(os.Getenv("PATH"))))
	if err != nil {
		err = command.NotOnPath(name, err)
	}
	testenv.Require(t, err)
	return path
}

// A MySQLMember is a server that replicates with others.
type MySQLMember struct {
	Address string
	Root    Query
}

// MySQLGroup starts MySQL Group Replication with its defaults. The first member is the primary.
func MySQLGroup(t testing.TB, size int) []MySQLMember {
	t.Helper()
	members := MySQLServers(t, size)
	seed := nodetest.Free(t)
	for i, m := range members {
		local := seed
		if i > 0 {
			local = nodetest.Free(t)
		}
		m.Root.Must(t, fmt.Sprintf("set global group_replication_group_name = 'aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa', "+
			"global group_replication_local_address = '%s', global group_replication_group_seeds = '%s', global group_replication_bootstrap_group = %t;"+
			"start group_replication user = 'root'; set global group_replication_bootstrap_group = false", local, seed, i == 0))
		m.Root.Await(t, "select member_state from performance_schema.replication_group_members where member_id = @@server_uuid", "ONLINE")
	}
	return members
}

// MySQLServers starts servers with GTIDs that do not replicate yet. The user root has no password, so no login has
// filled the cache of caching_sha2_password.
func MySQLServers(t testing.TB, size int) (members []MySQLMember) {
	t.Helper()
	server, client := MySQLProgram(t, "mysqld"), MySQLProgram(t, "mysql")
	self, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	common := []string{"--no-defaults", "--user=" + self.Username, "--innodb-redo-log-capacity=8M", "--innodb-flush-method=nosync"}
	empty := t.TempDir()
	if out, err := exec.Command(server, append(common, "--initialize-insecure", "--datadir="+empty)...).CombinedOutput(); err != nil {
		t.Fatalf("initialize MySQL: %v: %s", err, out)
	}
	for i := range size {
		address := nodetest.Free(t)
		ip, port, _ := net.SplitHostPort(address)
		const script = `cp -R "$0" data && rm data/auto.cnf && exec "$@" --datadir="$PWD/data"` // auto.cnf has the server's UUID
		argv := append([]string{"sh", "-c", script, empty, server}, common...)
		nodetest.Serve(t, address, append(argv,
			"--bind-address="+ip, "--report-host="+ip, "--port="+port, "--socket=s.sock", "--mysqlx=OFF", fmt.Sprint("--server-id=", i+1),
			"--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--plugin-load-add=group_replication.so",
			"--group-replication-start-on-boot=OFF",
		)...)
		root := Query(func(statement string) (string, error) {
			out, err := exec.Command(client, "--no-defaults", "-BN", "-h", ip, "-P", port, "-u", "root", "-e", statement).CombinedOutput()
			return strings.TrimSpace(string(out)), err
		})
		root.Await(t, "select 1", "1")
		members = append(members, MySQLMember{address, root})
	}
	return members
}
