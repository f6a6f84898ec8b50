package command

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func excerptOf(output string) (cause string, lines []string) {
	var e Excerpt
	for line := range strings.Lines(output) {
		e.Add(line)
	}
	return e.Lines()
}

// The logs were recorded from real programs that failed to start.
func TestExcerptOfRecordedLogs(t *testing.T) {
	for name, want := range map[string]struct{ cause, alsoShown string }{
		"etcd-flag":         {cause: "flag provided but not defined: -bogus"},
		"etcd-port":         {cause: "fatal: discovery failed: listen tcp 127.0.0.1:39311: bind: address already in use"},
		"haproxy-port":      {cause: "Address already in use"},
		"mariadb-option":    {cause: "unknown variable 'bogus=1'"},
		"mariadb-port":      {cause: "Address already in use"},
		"nats-port":         {cause: "address already in use"},
		"node-module":       {cause: "Error: Cannot find module 'pg'"},
		"node-port":         {cause: "Error: listen EADDRINUSE"},
		"node-type":         {"TypeError: Cannot read properties of undefined", "c.js:1"},
		"patroni-config":    {cause: "Can not find suitable configuration"},
		"pg_autoctl-socket": {`could not create lock file "/var/run/postgresql/`, "Stop pg_autoctl"},
		"postgres-port":     {cause: "Address already in use"},
		"postgres-root":     {cause: `"root" execution`},
		"postgres-socket":   {cause: "could not create lock file"},
		"python-chained":    {"KeyError: 'DATABASE_URL'", "SystemError: no database"},
		"python-port":       {cause: "OSError: [Errno 98] Address already in use"},
		"redis-config":      {"FATAL CONFIG FILE ERROR", "bogus 1"},
		"redis-port":        {cause: "Address already in use"},
		"zookeeper-port":    {cause: "java.net.BindException: Address already in use"},
	} {
		log, err := os.ReadFile("testdata/logs/" + name + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		cause, lines := excerptOf(string(log))
		shown := strings.Join(lines, "\n")
		if !strings.Contains(cause, want.cause) || !slices.Contains(lines, cause) || !strings.Contains(shown, want.alsoShown) || len(lines) > 7 {
			t.Errorf("%s: cause %q, want %+v; shown:\n%s", name, cause, want, shown)
		}
		if strings.Contains(shown, "\nat ") || strings.Contains(shown, `File "`) {
			t.Errorf("%s: a stack trace is shown:\n%s", name, shown)
		}
	}
}

func TestExcerpt(t *testing.T) {
	noise := strings.Repeat("serving\n", 10)
	for output, want := range map[string]string{
		"":                                       "",
		"a\nb\nc\n\nd\ne\nf":                     "b|c|d|e|f",
		"no error so far\n" + noise:              "serving|serving|serving|serving|serving",
		"ERROR a\nb\nc\n" + noise:                "ERROR a|b|c|...|serving|serving|serving",
		"ERROR a\n" + noise + "ERROR b":          "serving|serving|serving|serving|ERROR b",
		"ERROR a\n" + strings.Repeat(noise, 100): "serving|serving|serving|serving|serving",
		"a\npanic: b\n\ngoroutine 1 [running]:\n" + strings.Repeat("main.f(0x1)\n\t/src/f.go:7 +0x1d\n", 1000): "a|panic: b",
		`{"s":"E","msg":"No listener","attr":{"error":{"code":9001}}}`:                                         `E: No listener: {"error":{"code":9001}}`,
		"token " + strings.Repeat("x", 1000):                                                                   "token ...",
	} {
		if _, lines := excerptOf(output); strings.Join(lines, "|") != want {
			t.Errorf("%.60q: %q, want %s", output, lines, want)
		}
	}
}
