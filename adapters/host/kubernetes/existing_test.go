package kubernetes_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/host/internal/apitest"
	"nines/adapters/host/kubernetes"
	"nines/chaos"
	"nines/testbed/support/golden"
)

// serveExisting returns the existing pods, as a list or as the initial events of a watch.
func (f *fake) serveExisting(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	pods := f.existing
	f.mu.Unlock()
	want, items := r.URL.Query().Get("labelSelector"), []object{}
	for _, p := range pods {
		labels := p["metadata"].(object)["labels"].(object)
		if want == "" || want == fmt.Sprint("app=", labels["app"]) {
			items = append(items, p)
		}
	}
	if !r.URL.Query().Has("watch") {
		_ = json.NewEncoder(w).Encode(object{"items": items})
		return
	}
	for _, p := range items {
		_ = json.NewEncoder(w).Encode(object{"type": "ADDED", "object": p})
	}
	w.(http.Flusher).Flush()
	select {
	case <-r.Context().Done():
	case <-f.endWatches:
	}
}

// existingPod returns a pod that nines did not create.
func existingPod(name, app, kind, owner string, container object) object {
	return object{
		"metadata": object{"name": name, "uid": name, "labels": object{"app": app}, "ownerReferences": []object{{"kind": kind, "name": owner, "controller": true}}},
		"spec":     object{"nodeName": "machine", "subdomain": "peers", "containers": []object{{"name": "server"}}, "volumes": []object{{"persistentVolumeClaim": object{}}}},
		"status":   object{"podIP": "127.0.0.1", "containerStatuses": []object{container}},
	}
}

func theirs(t *testing.T, label string) kubernetes.Workload {
	t.Helper()
	labels, err := kubernetes.ParseLabels(label)
	if err != nil {
		t.Fatal(err)
	}
	return kubernetes.Workload{Tools: "busybox", Theirs: &kubernetes.Theirs{Labels: labels, Program: "etcd", Abort: "QUIT"}}
}

var (
	ready = object{"ready": true, "state": object{"running": object{}}}
	stuck = object{"state": object{"waiting": object{"reason": "ErrImagePull", "message": "404"}}}
)

// Existing pods support the faults that their setup allows, and Close deletes only what nines created.
func TestVisit(t *testing.T) {
	f := &fake{existing: []object{existingPod("e-1", "etcd", "StatefulSet", "e", ready), existingPod("e-0", "etcd", "StatefulSet", "e", ready), existingPod("other", "web", "ReplicaSet", "w", ready)}}
	workload := theirs(t, "app=etcd")
	workload.Port, workload.Theirs.Domain = listen(t), "cluster.local"
	s, err := connect(t, f).Visit(host.World{Nodes: []string{"n1", "n2"}}, workload)
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Places()[0].Client; got != "e-0.peers.lab.svc.cluster.local" {
		t.Errorf("n1 is at %s", got)
	}
	if secure, err := s.Secure(t.Context()); secure || err != nil {
		t.Errorf("Secure returned %t, %v", secure, err)
	}
	golden.Open(t).Error(t, "a crash without a shell", s.Excuse(chaos.CanCrash))
	if err := s.Excuse(chaos.CanReplace); err != nil {
		t.Errorf("with a volume for each pod, Excuse returned %v", err)
	}
	if _, err := s.Replace(t.Context(), chaos.RolledBy, []string{"n1", "n2"}); err != nil {
		t.Error(err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	if len(f.made) != 1 || f.made[0]["kind"] != "Job" || len(f.deleted) != 1 || !strings.Contains(f.deleted[0], "/jobs/nines-") {
		t.Errorf("made were %v, and removed %v", f.made, f.deleted)
	}
}

// The port and the domain of existing pods are not fixed, and a backup Job's pod may have their labels.
func TestVisitOrdinaryCluster(t *testing.T) {
	port, pod := listen(t), existingPod("e-0", "etcd", "StatefulSet", "e", ready)
	pod["spec"].(object)["containers"] = []object{{"name": "server", "ports": []object{{"name": "peer", "containerPort": 1}, {"name": "client", "containerPort": port}}}}
	workload := theirs(t, "app=etcd")
	workload.Theirs.Domain = "corp.test"
	s, err := connect(t, &fake{existing: []object{existingPod("backup", "etcd", "Job", "b", ready), pod}}).Visit(host.World{Nodes: []string{"n1"}}, workload)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if got, want := s.Places()[0].ClientAt("2379"), fmt.Sprint("e-0.peers.lab.svc.corp.test:", port); got != want {
		t.Errorf("n1 is at %s, want %s", got, want)
	}
}

// Pods that are unsuitable as nodes are rejected with an error that says how to fix the problem.
func TestUnsuitablePods(t *testing.T) {
	messages := golden.Open(t)
	f := &fake{existing: []object{
		existingPod("a-0", "two", "StatefulSet", "a", ready), existingPod("b-0", "two", "StatefulSet", "b", ready),
		existingPod("d-x", "deployed", "ReplicaSet", "d", ready),
		existingPod("s-0", "slow", "StatefulSet", "s", ready), existingPod("s-1", "slow", "StatefulSet", "s", stuck),
		existingPod("o-0", "one", "StatefulSet", "o", ready),
	}}
	on := connect(t, f)
	for _, label := range []string{"app=etdc", "app=two", "app=deployed", "app=slow", "app=one"} {
		messages.Error(t, label, on.Check(t.Context(), 2, theirs(t, label)))
	}
	if len(f.made) > 0 {
		t.Errorf("made were %v", f.made)
	}
	for _, text := range []string{"etcd", "app!=etcd", "=etcd", "app in (a, b)"} {
		_, err := kubernetes.ParseLabels(text)
		messages.Error(t, "the selector "+text, err)
	}
}

// exec runs a pod's command on this machine.
func (f *fake) exec(t *testing.T, w http.ResponseWriter, r *http.Request) {
	conn := apitest.Upgrade(t, w, r)
	defer conn.Close()
	argv := r.URL.Query()["command"]
	for i, word := range argv {
		if strings.HasPrefix(word, "/nines/") || strings.HasPrefix(word, "/data/") {
			argv[i] = f.root + word
		}
	}
	cmd := exec.Command(argv[0], argv[1:]...)
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Error(err)
		return
	}
	go func() {
		defer in.Close()
		for {
			text, err := apitest.ReadStdin(conn)
			if err != nil {
				return
			}
			if !f.offline.Load() {
				_, _ = in.Write(text)
			}
		}
	}()
	cmd.Stdout, cmd.Stderr = channelWriter{conn, "\x01"}, channelWriter{conn, "\x02"}
	status := `{"status": "Success"}`
	if err := cmd.Run(); err != nil {
		status = `{"status": "Failure", "message": "it failed"}`
	}
	_, _ = conn.Write(apitest.Frame(2, "\x03"+status))
	apitest.Finish(conn)
}

// A channelWriter sends a command's output on a channel of the exec protocol.
type channelWriter struct {
	io.Writer
	channel string
}

func (s channelWriter) Write(text []byte) (int, error) {
	_, err := s.Writer.Write(apitest.Frame(2, s.channel+string(text)))
	return len(text), err
}

// A rollout restarts a whole StatefulSet, so it is refused if the selector matches only a part of it.
func TestRolloutStaysWithinSelector(t *testing.T) {
	f := &fake{existing: []object{existingPod("e-0", "canary", "StatefulSet", "e", ready), existingPod("e-1", "live", "StatefulSet", "e", ready)}}
	workload := theirs(t, "app=canary")
	workload.Port = listen(t)
	g, err := connect(t, f).Visit(host.World{Nodes: []string{"n1"}}, workload)
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	golden.Open(t).Error(t, "rollout", g.Refuses("rollout"))
	if g.Refuses("requests") == nil || g.Refuses("read-keys") == nil {
		t.Error("an existing cluster may get extra requests")
	}
	if err := g.Refuses("delete-pod"); err != nil || g.PodName("n1") != "e-0" {
		t.Errorf("delete-pod of %q: %v", g.PodName("n1"), err)
	}
}

// A pod that is deleted between two watches is noticed, and its old address is no longer used.
func TestDeletionBetweenWatches(t *testing.T) {
	f := &fake{existing: []object{existingPod("e-0", "etcd", "StatefulSet", "e", ready)}, endWatches: make(chan struct{})}
	workload := theirs(t, "app=etcd")
	workload.Port = listen(t)
	g, err := connect(t, f).Visit(host.World{Nodes: []string{"n1"}}, workload)
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	f.mu.Lock()
	f.existing = []object{}
	f.mu.Unlock()
	close(f.endWatches)
	for deadline := time.Now().Add(10 * time.Second); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		conn, err := g.Dial(t.Context(), g.Places()[0].ClientAt(fmt.Sprint(workload.Port)))
		if err != nil {
			if _, dialed := errors.AsType[*net.OpError](err); dialed {
				t.Errorf("the old address was dialed: %v", err)
			}
			golden.Open(t).Error(t, "deleted", err)
			return
		}
		conn.Close()
	}
	t.Error("the deleted pod's address is still used")
}
