package cmd

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	yaml "go.yaml.in/yaml/v4"

	"nines/cmd/internal/exit"
	"nines/testbed/support/golden"
)

// A jobObject has the fields of the printed objects that the tests read.
type jobObject struct {
	Kind  string
	Data  map[string]string
	Rules []struct{ Resources, ResourceNames, Verbs []string }
	Spec  struct {
		Template struct {
			Spec struct {
				AutomountServiceAccountToken bool
				Tolerations                  []any
				Containers                   []struct {
					Args         []string
					VolumeMounts []struct{ MountPath, SubPath string }
				}
			}
		}
	}
}

func jobArgs(args ...string) []string {
	return append([]string{"k8s", "job", "-n", "db", "--image", "registry.example/nines"}, args...)
}

// printJob returns the output of nines k8s job, and its objects by kind.
func printJob(t *testing.T, args ...string) (string, map[string]jobObject) {
	t.Helper()
	out, errs, code := nines(t, jobArgs(args...)...)
	if code != exit.OK {
		t.Fatalf("exit code %d: %s", code, errs)
	}
	objects := make(map[string]jobObject)
	for document := range strings.SplitSeq(out, "\n---\n") {
		var tree any
		var o jobObject
		err := yaml.Unmarshal([]byte(document), &tree)
		if data, _ := json.Marshal(tree); err != nil || json.Unmarshal(data, &o) != nil {
			t.Fatalf("%v in:\n%s", err, document)
		}
		objects[o.Kind] = o
	}
	return out, objects
}

func TestJobOfWatch(t *testing.T) {
	const body = "no\n---\nkind: Pod # $(HOME) $$ {{.}}"
	out, objects := printJob(t, "--secret", "api", "--", "watch", "--http", "http://api.invalid/", "--body", body, "--header", "@/var/run/secrets/nines/header")
	pod := objects["Job"].Spec.Template.Spec
	if len(objects) != 2 || pod.AutomountServiceAccountToken || strings.Contains(out, "runAsUser") {
		t.Errorf("want only a ServiceAccount and a Job, without a token or a user ID:\n%s", out)
	}
	if want := "no\n---\nkind: Pod # $$(HOME) $$$$ {{.}}"; !slices.Contains(pod.Containers[0].Args, want) {
		t.Errorf("arguments %q, want %q", pod.Containers[0].Args, want)
	}
}

// Validation needs no file and no DNS record that only the pod has.
func TestJobEndpoints(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "ca.crt", "a certificate")
	_, objects := printJob(t, "--secret", "pg", "--", "watch", "postgresql", "--endpoints",
		"postgresql://pg.invalid/shop?sslrootcert=ca.crt&sslcert=/var/run/secrets/nines/tls.crt&sslkey=/var/run/secrets/nines/tls.key")
	if files := objects["ConfigMap"].Data; len(files) != 1 || files["1-ca.crt"] != "a certificate" {
		t.Errorf("files: %v", files)
	}
	printJob(t, "--", "watch", "mongodb", "--endpoints", "mongodb+srv://mongo.db.invalid/shop")
}

// TestJobOfPodFailover checks that the Job's ConfigMap holds the system file, and that a label selector
// that contains the Secret's name is not masked.
func TestJobOfPodFailover(t *testing.T) {
	t.Chdir(t.TempDir())
	const system = "format: 1\nname: shop\nprocesses: [{name: server, command: shopd}]\nleader: none\nclient: {protocol: postgres, port: 5432}\n"
	write(t, "shop.yaml", system)
	out, objects := printJob(t, "--secret", "shop-db", "--", "run", "pod-failover", "--systems", "./shop.yaml", "--endpoints", "shop-db-rw:5432",
		"--selector", "cnpg.io/cluster=shop-db", "--leader-label", "cnpg.io/instanceRole=primary")
	if objects["ConfigMap"].Data["1-shop.yaml"] != system || len(objects["Role"].Rules) != 3 || !strings.Contains(out, "- cnpg.io/cluster=shop-db\n") {
		t.Errorf("want the file, and rules for pods, disruption budgets and the Job:\n%s", out)
	}
}

func TestJobOfRun(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.Mkdir("lab", 0o755); err != nil {
		t.Fatal(err)
	}
	files := map[string]string{
		"lab/s.yaml":   "host: kubernetes\nsystems: [{system: etcd, volume: 1Gi, config: ../etcd.yml}]\nduration: 20s\nfaults: [{at: 5s, for: 5s, fault: delete-pod(leader)}]\n",
		"etcd.yml":     "quota-backend-bytes: 100000000\n",
		"overlay.yaml": "spec: {tolerations: [{operator: Exists}]}\n",
	}
	for name, content := range files {
		write(t, name, content)
	}
	write(t, "etcd", "a file that the name of a system does not mean")
	out, objects := printJob(t, "--name", "nines-a", "--overlay", "overlay.yaml", "--", "run", "lab/s.yaml", "--systems", "etcd")
	pod := objects["Job"].Spec.Template.Spec
	mounted := make(map[string]string)
	for _, m := range pod.Containers[0].VolumeMounts {
		mounted[m.MountPath] = objects["ConfigMap"].Data[m.SubPath]
	}
	for name, content := range files {
		if got := mounted["/work/"+name]; got != content {
			t.Errorf("%s in the pod: %q", name, got)
		}
	}
	if len(objects["ConfigMap"].Data) != len(files) || len(pod.Tolerations) != 1 || !pod.AutomountServiceAccountToken {
		t.Errorf("want %d files, a toleration and a token:\n%s", len(files), out)
	}
	var rules []string
	for _, r := range objects["Role"].Rules {
		rules = append(rules, strings.Join(slices.Concat(r.Verbs, r.Resources, r.ResourceNames), " "))
	}
	if !slices.Contains(rules, "get patch jobs nines-a") || !slices.Contains(rules, "delete list watch pods") || strings.Contains(out, "pods/exec") {
		t.Errorf("rules: %q", rules)
	}
	if args := strings.Join(pod.Containers[0].Args, " "); args != "k8s start --claim nines-a -- run lab/s.yaml --systems etcd" {
		t.Errorf("arguments: %s", args)
	}
	if _, err := os.Stat("results"); err == nil {
		t.Error("the validation created a results directory")
	}
}

// A pod that cannot claim its Job does not run the command.
func TestJobStart(t *testing.T) {
	c := newTwoClusters(t, "lab")
	t.Setenv("KUBECONFIG", c.file)
	if out, errs, code := nines(t, "k8s", "start", "--", "version"); code != exit.OK || out == "" {
		t.Errorf("without a claim: exit code %d: %s", code, errs)
	}
	c.user = "token: expired"
	c.write("lab", c.lab)
	out, errs, code := nines(t, "k8s", "start", "--claim", "nines", "--", "version")
	if code != exit.Usage || out != "" {
		t.Errorf("exit code %d: %s%s", code, out, errs)
	}
	golden.Open(t).Check(t, "expired token", errs)
}
