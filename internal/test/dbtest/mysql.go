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

	"nines/internal/base/command"
	"nines/internal/test/nodetest"
	"nines/internal/test/testenv"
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

// A MySQLMember is a server of a replication group.
type MySQLMember struct {
	Address string
	Root    Query
}

// MySQLGroup starts MySQL Group Replication with its defaults. The first member is the primary. The user root has no
// password, so no login has filled the cache of caching_sha2_password.
func MySQLGroup(t testing.TB, size int) (members []MySQLMember) {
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
	seed := nodetest.Free(t)
	for i := range size {
		address, local := nodetest.Free(t), seed
		if i > 0 {
			local = nodetest.Free(t)
		}
		ip, port, _ := net.SplitHostPort(address)
		const script = `cp -R "$0" data && rm data/auto.cnf && exec "$@" --datadir="$PWD/data"` // auto.cnf has the server's UUID
		argv := append([]string{"sh", "-c", script, empty, server}, common...)
		nodetest.Serve(t, address, append(argv,
			"--bind-address="+ip, "--report-host="+ip, "--port="+port, "--socket=s.sock", "--mysqlx=OFF", fmt.Sprint("--server-id=", i+1),
			"--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--plugin-load-add=group_replication.so",
			"--group-replication-group-name=aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa", "--group-replication-start-on-boot=OFF",
			"--group-replication-local-address="+local, "--group-replication-group-seeds="+seed,
		)...)
		root := Query(func(statement string) (string, error) {
			out, err := exec.Command(client, "--no-defaults", "-BN", "-h", ip, "-P", port, "-u", "root", "-e", statement).CombinedOutput()
			return strings.TrimSpace(string(out)), err
		})
		root.await(t, "select 1", "1")
		root.Must(t, fmt.Sprintf("set global group_replication_bootstrap_group = %t; start group_replication user = 'root';"+
			"set global group_replication_bootstrap_group = false", i == 0))
		root.await(t, "select member_state from performance_schema.replication_group_members where member_id = @@server_uuid", "ONLINE")
		members = append(members, MySQLMember{address, root})
	}
	return members
}
