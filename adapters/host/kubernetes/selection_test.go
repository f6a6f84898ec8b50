package kubernetes_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/adapters/host/kube"
	"nines/adapters/host/kubernetes"
	"nines/chaos"
	"nines/testbed/support/golden"
)

// An operated is a mock API server with pods that a test changes as an operator would.
type operated struct {
	mu      sync.Mutex
	pods    []object
	budgets []object
	events  []object // the events that a watch for the leader receives
	status  int      // if not 0, the HTTP status of the response to a deletion or eviction
	changes []string // every request that would modify something, with its body

	hidesBudgets bool // the user may not list them
}

func (o *operated) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	o.mu.Lock()
	defer o.mu.Unlock()
	var body object
	_ = json.NewDecoder(r.Body).Decode(&body) // only some requests have one
	switch name := path.Base(r.URL.Path); {
	case name == "selfsubjectaccessreviews":
		asked := body["spec"].(object)["resourceAttributes"].(object)
		_ = json.NewEncoder(w).Encode(object{"status": object{"allowed": asked["namespace"] == "lab" && asked["verb"] == "list" && asked["resource"] == "pods"}})
	case name == "poddisruptionbudgets" && o.hidesBudgets:
		w.WriteHeader(http.StatusForbidden)
	case name == "poddisruptionbudgets":
		_ = json.NewEncoder(w).Encode(object{"items": o.budgets})
	case r.URL.Query().Get("labelSelector") == "app=db,role=primary":
		for _, e := range o.events {
			_ = json.NewEncoder(w).Encode(e)
		}
	case r.Method == http.MethodGet:
		_ = json.NewEncoder(w).Encode(object{"items": o.pods})
	default:
		text, _ := json.Marshal(body)
		o.changes = append(o.changes, fmt.Sprintf("%s %s %s", r.Method, strings.TrimPrefix(r.URL.Path, "/api/v1/namespaces/lab/"), text))
		w.WriteHeader(max(o.status, http.StatusOK))
	}
}

func (o *operated) set(pods ...object) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.pods = pods
}

// dbPod returns a pod of a database with a role label.
func dbPod(name, role, owner string, container object) object {
	p := existingPod(name, "db", owner, "db", container)
	meta := p["metadata"].(object)
	meta["labels"].(object)["role"], meta["uid"], meta["resourceVersion"] = role, "uid-"+name, "7"
	return p
}

func primary(name string) object { return dbPod(name, "primary", "Cluster", ready) }
func replica(name string) object { return dbPod(name, "replica", "ReplicaSet", ready) }

func budget(name string, labels object, desired, allowed, expected int) object {
	return object{
		"metadata": object{"name": name}, "spec": object{"selector": object{"matchLabels": labels}},
		"status": object{"desiredHealthy": desired, "disruptionsAllowed": allowed, "expectedPods": expected},
	}
}

func dbSelector() *kubernetes.Theirs {
	return &kubernetes.Theirs{Labels: map[string]string{"app": "db"}, Leader: map[string]string{"role": "primary"}}
}

func mustSelect(t *testing.T, o *operated, theirs *kubernetes.Theirs) *kubernetes.Selection {
	t.Helper()
	s, err := connectTo(t, o).Select(t.Context(), theirs)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func parseFault(t *testing.T, text string) chaos.Fault {
	t.Helper()
	f, err := chaos.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// injectNow makes one attempt to inject a fault.
func injectNow(t *testing.T, s *kubernetes.Selection, fault string) (chaos.Injected, error) {
	t.Helper()
	pods, err := s.Pods(t.Context())
	if err != nil {
		return nil, err
	}
	return parseFault(t, fault).Inject(t.Context(), chaos.Target{Cluster: pods})
}

func postponed(err error) bool {
	var p interface{ Postpone() bool }
	return errors.As(err, &p) && p.Postpone()
}

// Each fault sends one request, for exactly the pod that has the leader label at that time.
func TestPodFaults(t *testing.T) {
	const same = `"kind":"DeleteOptions","preconditions":{"resourceVersion":"7","uid":"uid-db-2"}}`
	for fault, want := range map[string]string{
		"delete-pod(leader)":       `DELETE pods/db-2 {"apiVersion":"v1",` + same,
		"force-delete-pod(leader)": `DELETE pods/db-2 {"apiVersion":"v1","gracePeriodSeconds":0,` + same,
		"evict-pod(leader)":        `POST pods/db-2/eviction {"apiVersion":"policy/v1","deleteOptions":{"apiVersion":"v1",` + same + `,"kind":"Eviction","metadata":{"name":"db-2","namespace":"lab"}}`,
	} {
		o := &operated{pods: []object{primary("db-1"), replica("db-2")}}
		s := mustSelect(t, o, dbSelector())
		o.set(replica("db-1"), primary("db-2"))
		if _, err := injectNow(t, s, fault); err != nil || !slices.Equal(o.changes, []string{want}) {
			t.Errorf("%s: %v, sent %q, want %s", fault, err, o.changes, want)
		}
	}
}

// A replacement is complete when the old pod is gone, and as many pods as before are ready under one leader.
func TestReplacementWithAnotherName(t *testing.T) {
	t.Parallel()
	messages := golden.Open(t)
	o := &operated{pods: []object{primary("db-1"), replica("db-2")}}
	s := mustSelect(t, o, dbSelector())
	pods, err := s.Pods(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	settled, err := pods.(chaos.Replacer).Replace(t.Context(), chaos.Deleted, []string{"db-1"})
	if err != nil {
		t.Fatal(err)
	}
	for name, state := range map[string][]object{
		"the old pod remains": {primary("db-1"), replica("db-2")},
		"no new pod":          {primary("db-2")},
		"a stuck pod":         {primary("db-2"), dbPod("db-3", "replica", "Cluster", stuck)},
		"no leader":           {replica("db-2"), replica("db-3")},
	} {
		o.set(state...)
		ctx, cancel := context.WithTimeout(t.Context(), 400*time.Millisecond)
		if _, err := settled(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("%s: the replacement ended with %v", name, err)
		}
		cancel()
		if name == "the old pod remains" {
			continue
		}
		_, err := s.Pods(t.Context())
		messages.Error(t, name, err)
		if !postponed(err) {
			t.Errorf("%s: the next fault is not postponed: %v", name, err)
		}
	}
	o.set(primary("db-2"), replica("db-3"))
	did, err := settled(t.Context())
	if err != nil || !strings.Contains(did, "db-2") {
		t.Errorf("%q, %v; want the leader db-2", did, err)
	}
	messages.Check(t, "settled", golden.Words(did))
}

func TestBystandersAreNoTargets(t *testing.T) {
	self, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	evicted := primary("evicted")
	evicted["status"].(object)["phase"] = "Failed"
	o := &operated{pods: []object{primary("db-1"), primary(self), dbPod("backup", "primary", "Job", ready), evicted}}
	if in, err := injectNow(t, mustSelect(t, o, dbSelector()), "delete-pod(all)"); err != nil || !slices.Equal(in.Nodes(), []string{"db-1"}) || len(o.changes) != 1 {
		t.Errorf("%v, sent %q", err, o.changes)
	}
}

func TestUnsafeSelections(t *testing.T) {
	messages := golden.Open(t)
	unowned := replica("db-2")
	delete(unowned["metadata"].(object), "ownerReferences")
	for name, pods := range map[string][]object{
		"no leader":      {replica("db-1"), replica("db-2")},
		"two leaders":    {primary("db-1"), primary("db-2")},
		"a stuck pod":    {primary("db-1"), dbPod("db-2", "replica", "Cluster", stuck)},
		"an unowned pod": {primary("db-1"), unowned},
		"only a Job":     {dbPod("backup", "primary", "Job", ready)},
		"no pods":        {},
	} {
		_, err := connectTo(t, &operated{pods: pods}).Select(t.Context(), dbSelector())
		messages.Error(t, name, err)
	}
}

func TestBudgets(t *testing.T) {
	messages := golden.Open(t)
	all, leader := object{"app": "db"}, object{"role": "primary"}
	for name, c := range map[string]struct {
		fault, ignore  string
		budget         object
		allowed, later bool
	}{
		"within the budget":            {"delete-pod(leader)", "", budget("b", all, 2, 1, 3), true, false},
		"a budget of other pods":       {"delete-pod(leader)", "", budget("b", object{"app": "web"}, 1, 0, 1), true, false},
		"a stale status":               {"delete-pod(leader)", "", budget("b", all, 2, 0, 3), false, true},
		"another pod has just gone":    {"delete-pod(leader)", "", budget("b", all, 3, 1, 4), false, true},
		"too many pods":                {"force-delete-pod(all)", "", budget("b", all, 2, 1, 3), false, false},
		"another budget is ignored":    {"delete-pod(leader)", "other", budget("b", leader, 1, 0, 1), false, false},
		"the budget is ignored":        {"delete-pod(leader)", "b", budget("b", leader, 1, 0, 1), true, false},
		"all budgets are ignored":      {"delete-pod(leader)", "all", budget("b", leader, 1, 0, 1), true, false},
		"an eviction cannot ignore it": {"evict-pod(leader)", "b", budget("b", leader, 1, 0, 1), false, false},
	} {
		o := &operated{pods: []object{primary("db-1"), replica("db-2"), replica("db-3")}, budgets: []object{c.budget}}
		theirs := dbSelector()
		theirs.IgnoreBudget = c.ignore
		_, err := injectNow(t, mustSelect(t, o, theirs), c.fault)
		if (err == nil) != c.allowed || (len(o.changes) > 0) != c.allowed || postponed(err) != c.later {
			t.Errorf("%s: %v, sent %q", name, err, o.changes)
		}
		if !c.allowed {
			messages.Error(t, name, err)
		}
	}
}

// A refused fault is retried only if the API server's reason is transient.
func TestRefusedDisruption(t *testing.T) {
	for status, later := range map[int]bool{http.StatusConflict: true, http.StatusTooManyRequests: true, http.StatusForbidden: false, http.StatusGatewayTimeout: false} {
		o := &operated{pods: []object{primary("db-1"), replica("db-2")}, status: status}
		if _, err := injectNow(t, mustSelect(t, o, dbSelector()), "evict-pod(all)"); err == nil || postponed(err) != later || len(o.changes) != 1 {
			t.Errorf("status %d: %v, sent %q", status, err, o.changes)
		}
	}
}

func TestRehearse(t *testing.T) {
	messages := golden.Open(t)
	o := &operated{pods: []object{primary("db-1"), replica("db-2")}, budgets: []object{budget("b", object{"app": "db"}, 1, 1, 2)}}
	led, leaderless := mustSelect(t, o, dbSelector()), mustSelect(t, o, &kubernetes.Theirs{Labels: map[string]string{"app": "db"}})
	for _, c := range []struct {
		pods  *kubernetes.Selection
		fault string
		valid bool
	}{
		{led, "delete-pod(follower), evict-pod(leader)", true},
		{led, `run("false {leader}")`, true},
		{led, "delete-pod(n3)", false},
		{led, "each-of(delete-pod(all), evict-pod(all))", false},
		{leaderless, "delete-pod(any)", true},
		{leaderless, "delete-pod(leader)", false},
	} {
		err := c.pods.Rehearse(t.Context(), parseFault(t, c.fault))
		if (err == nil) != c.valid || len(o.changes) > 0 {
			t.Errorf("%s: %v; sent %q", c.fault, err, o.changes)
		}
		if !c.valid {
			messages.Error(t, c.fault, err)
		}
	}
}

// The old leader may be modified while it still has the label, and a leader may return under the same name.
func TestWatchLeader(t *testing.T) {
	again := primary("db-1")
	again["metadata"].(object)["uid"] = "another"
	o := &operated{pods: []object{primary("db-1"), replica("db-2")}, events: []object{
		{"type": "ADDED", "object": primary("db-1")}, {"type": "ADDED", "object": primary("db-2")},
		{"type": "MODIFIED", "object": primary("db-1")}, {"type": "DELETED", "object": primary("db-1")},
		{"type": "DELETED", "object": primary("db-2")}, {"type": "ADDED", "object": again}, {"type": "ADDED", "object": primary("last")},
	}}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	var leaders []string
	mustSelect(t, o, dbSelector()).WatchLeader(ctx, func(pod string) {
		if leaders = append(leaders, pod); pod == "last" {
			cancel()
		}
	})
	if want := []string{"db-1", "db-2", "db-1", "last"}; !slices.Equal(leaders, want) {
		t.Errorf("got %q, want %q", leaders, want)
	}
}

func TestMissingPermissions(t *testing.T) {
	err := connectTo(t, &operated{}).CheckPermissions(t.Context(), []kube.Rule{
		{Resource: "events", Verbs: []string{"list"}, Optional: true},
		{Resource: "pods", Verbs: []string{"delete", "list", "watch"}},
		{Group: "policy", Resource: "poddisruptionbudgets", Verbs: []string{"list"}},
	})
	if want := ": delete, watch pods; list poddisruptionbudgets.policy;"; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("%v, want %s", err, want)
	}
	golden.Open(t).Error(t, "only list pods", err)
}
