package environ

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// setEnv replaces the whole environment for the rest of the test.
func setEnv(t *testing.T, env ...string) {
	for _, entry := range os.Environ() {
		if name, _, _ := strings.Cut(entry, "="); name != "" {
			t.Setenv(name, "") // Setenv restores the variable when the test ends
			os.Unsetenv(name)
		}
	}
	for _, entry := range env {
		name, value, _ := strings.Cut(entry, "=")
		t.Setenv(name, value)
	}
}

var shell = []string{
	"PATH=/bin", "HOME=/home/a", "LC_TIME=C", "JAVA_HOME=/jdk", "TMPDIR=/scratch", "AWS_SECRET_ACCESS_KEY=x", "ZOOM_ID=1",
	"PGHOST=prod", "PATRONI_POSTGRESQL_DATA_DIR=/data", "JAVA_TOOL_OPTIONS=-Xmx1m", "ETCD_NAME=", "https_proxy=http://proxy",
}

func TestServer(t *testing.T) {
	setEnv(t, shell...)
	want := []string{"PATH=/bin", "LC_TIME=C", "JAVA_HOME=/jdk", "PYTHONUSERBASE=/home/a/.local", "HOME=/n1", "TMPDIR=/n1/tmp"}
	if got := Server("/n1", "/n1/tmp"); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestIgnored(t *testing.T) {
	setEnv(t, shell...)
	if got, want := Ignored(), []string{"JAVA_TOOL_OPTIONS", "PATRONI_POSTGRESQL_DATA_DIR", "PGHOST"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTrialHidesVariablesFromLibrariesOnly(t *testing.T) {
	setEnv(t, Trial(shell)...)
	for _, name := range []string{"PGHOST", "https_proxy"} {
		if value, set := os.LookupEnv(name); set {
			t.Errorf("a library reads %s=%s", name, value)
		}
	}
	if got := User(); !slices.Equal(got, shell) {
		t.Errorf("the user's commands get %q, want %q", got, shell)
	}
}
