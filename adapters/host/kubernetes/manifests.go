package kubernetes

import (
	"bytes"
	_ "embed" // for the embedded manifests and server script
	"encoding/json"
	"fmt"
	"strings"
	"text/template"
	"time"

	yaml "go.yaml.in/yaml/v4"

	"nines/adapters/host/kube"
)

// A Workload describes what the pods of a cluster run.
type Workload struct {
	Image  string // the server's image
	Tools  string // an image with a statically linked busybox
	Volume string // the size of each pod's persistent volume, such as 1Gi; "" for none
	Port   int    // the client port
	Load   int    // the number of pods for load agents
	Ready  string // the HTTP path of the readiness probe; "" for none
	// ReadyPort is the port of the readiness probe, which has no credentials; 0 for Port.
	ReadyPort int
	// Secret is the random value from which the server's credentials are derived. Without it, the manifests
	// have placeholders, with which no server starts.
	Secret string
	// Credentials returns the files in [SecretDir] by name, given the host names of all nodes. It may be nil.
	Credentials func(secret string, hosts []string) map[string]string
	// Privileged makes the pods privileged and has them wait for an agent: see [Site.Machines]. Ready,
	// Credentials and Args are then ignored.
	Privileged bool
	// Args returns the server's command line, given the host names of all nodes. In the result, $(HOST)
	// expands to the node's own host name, and $$ stands for $.
	Args func(hosts []string) []string
	// Env is added to the environment of the server. Its values are not expanded.
	Env map[string]string
	// Theirs selects existing pods. If it is nil, nines creates the pods. Otherwise only Tools, Port and
	// Load apply.
	Theirs *Theirs
	// Overlay is a partial pod template that is merged into all pods that nines creates.
	Overlay map[string]any

	userAssigned bool // the cluster assigns user IDs
}

var (
	//go:embed manifests.yaml
	manifests string
	//go:embed server.sh
	script string
)

// Paths in the pod of a server.
const (
	dataDir = "/data"
	busybox = "/nines/busybox"
)

// SecretDir is the directory of [Workload.Credentials] in the pod of a server.
const SecretDir = "/credentials"

// The label keys of a trial's objects.
const (
	instance  = "app.kubernetes.io/instance"  // on all objects of a trial
	partOf    = "app.kubernetes.io/part-of"   // on all pods of a trial
	component = "app.kubernetes.io/component" // the role of a pod
)

// labels returns the labels of every object of a trial.
func labels(name string) kube.Object {
	return kube.Object{instance: name, "app.kubernetes.io/managed-by": "nines"}
}

// serverLabels returns the labels that select exactly the servers' pods of a trial.
func (w Workload) serverLabels(name string) map[string]string {
	if w.Theirs != nil {
		return w.Theirs.Labels
	}
	return map[string]string{partOf: name, component: "server"}
}

// lease is how long a trial's Kubernetes objects can outlive the nines process.
const lease = 40 * time.Second

// Manifests returns the YAML of the objects that run a workload on the given number of nodes. The
// objects are named after name.
func Manifests(name string, nodes int, w Workload) (string, error) {
	t, err := template.New("manifests").Funcs(template.FuncMap{"json": toJSON, "indent": indent, "literal": kube.Literal}).Parse(manifests)
	if err != nil {
		return "", err
	}
	var args []string
	if w.Theirs == nil {
		args = w.Args(hostsOf(name, nodes))
	}
	var files map[string]string
	if w.Theirs == nil && !w.Privileged && w.Credentials != nil {
		files = w.Credentials(w.Secret, hostsOf(name, nodes))
	}
	if w.Secret == "" {
		for file := range files {
			files[file] = "generated for each trial"
		}
	}
	var out strings.Builder
	err = t.Execute(&out, struct {
		Workload
		Name         string
		Nodes, Lease int
		Script       string
		Args         []string
		Security     kube.Object
		Files        map[string]string
		SecretDir    string
	}{w, name, nodes, int(lease.Seconds()), script, args, w.securityContext(), files, SecretDir})
	if err != nil || w.Overlay == nil {
		return out.String(), err
	}
	return withOverlay(out.String(), w.Overlay)
}

// withOverlay merges an overlay into the pod templates of a YAML stream.
func withOverlay(text string, overlay kube.Overlay) (string, error) {
	all, err := parseManifests(text)
	if err != nil {
		return "", err
	}
	var documents []string
	for _, o := range all {
		spec, _ := o["spec"].(kube.Object) // a Secret has none
		if template, ok := spec["template"].(kube.Object); ok {
			if spec["template"], err = overlay.Apply(template); err != nil {
				return "", err
			}
		}
		document, err := yaml.Marshal(o)
		if err != nil {
			return "", err
		}
		documents = append(documents, string(document))
	}
	return strings.Join(documents, "---\n"), nil
}

// podsOf returns the names that a StatefulSet gives its pods.
func podsOf(name string, nodes int) (pods []string) {
	for i := range nodes {
		pods = append(pods, fmt.Sprintf("%s-%d", name, i))
	}
	return pods
}

// hostsOf returns the DNS names by which the pods reach each other.
func hostsOf(name string, nodes int) (hosts []string) {
	for _, p := range podsOf(name, nodes) {
		hosts = append(hosts, p+"."+name)
	}
	return hosts
}

// toJSON encodes a value as JSON, which is valid YAML whatever the value contains.
func toJSON(v any) (string, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(v)
	return strings.TrimSpace(b.String()), err
}

func indent(by int, text string) string {
	pad := strings.Repeat(" ", by)
	return pad + strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n"+pad)
}

// parseManifests parses a YAML stream. The first object is the owner of the others.
func parseManifests(text string) (all []kube.Object, err error) {
	for doc := range strings.SplitSeq(text, "\n---\n") {
		var o kube.Object
		if err := yaml.Unmarshal([]byte(doc), &o); err != nil {
			return nil, fmt.Errorf("manifests: %w", err)
		}
		all = append(all, o)
	}
	return all, nil
}
