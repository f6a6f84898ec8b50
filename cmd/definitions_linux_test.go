package cmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/runner"
	"nines/internal/test/dbtest"
	"nines/internal/test/testenv"
)

// A machine that ran a released scenario need not have the servers that were added since.
func TestAddedServerIsLeftOutUnlessInstalled(t *testing.T) {
	mysql := filepath.Dir(dbtest.MySQLProgram(t, "mysqld"))
	testenv.Require(t, runner.CheckInstalled(effective(t, flags(t, "failover-table@a8b8f981"))))
	wantMySQL := func(args string, want bool) {
		t.Helper()
		s, err := chosenScenario(t, "failover-table", args)
		if err != nil {
			t.Fatal(err)
		}
		labels, note := shapeOf(s).Labels, strings.Join(s.Notes, "\n")
		if slices.Contains(labels, "mysql") != want || strings.Contains(note, "mysql cannot run") == want {
			t.Errorf("with the flags %q: the systems are %v and the note is %q, want mysql: %t", args, labels, note, want)
		}
	}
	wantMySQL("", true)
	others := slices.DeleteFunc(filepath.SplitList(os.Getenv("PATH")), func(dir string) bool { return dir == mysql })
	t.Setenv("PATH", strings.Join(others, string(filepath.ListSeparator)))
	wantMySQL("", false)
	wantMySQL("--systems=etcd,mysql", true)
	wantMySQL("--slice=1/2", true)
}
