package conventions

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// heavy matches the registry of real servers, their hosts, and the libraries of their clients.
var heavy = regexp.MustCompile(`^` + module + `/(bench/run/registry$|adapters/server|adapters/host/(kube|ssh|sandbox|endpoints))|` +
	`k8s\.io|go\.etcd\.io/etcd|grpc|pgx|redis|mysql|mongo|nats|amqp|zookeeper`)

// A user of these packages downloads and compiles everything that they import.
func TestGoTestPackagesAreLight(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", module+"/bench/servicetest", module+"/bench/benchtest").Output()
	if err != nil || !strings.Contains(string(out), module+"/bench/trial\n") {
		t.Fatalf("go list: %v\n%s", err, out)
	}
	for name := range strings.FieldsSeq(string(out)) {
		if heavy.MatchString(name) {
			t.Errorf("servicetest or benchtest imports %s", name)
		}
	}
}
