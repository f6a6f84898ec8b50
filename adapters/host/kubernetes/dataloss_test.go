package kubernetes_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"nines/adapters/host"
	"nines/adapters/host/kubernetes"
	"nines/chaos"
	"nines/testbed/support/golden"
)

// withVolumes replaces the volumes of a pod. Each is "KIND NAME", "KIND NAME PATH" or "KIND NAME PATH ro".
func withVolumes(pod object, volumes ...string) object {
	var all, mounts []object
	for _, v := range volumes {
		words := strings.Fields(strings.Replace(v, "pvc", "persistentVolumeClaim", 1))
		if all = append(all, object{words[0]: object{}, "name": words[1]}); len(words) > 2 {
			mounts = append(mounts, object{"name": words[1], "mountPath": words[2], "readOnly": len(words) > 3})
		}
	}
	spec := pod["spec"].(object)
	spec["volumes"], spec["containers"] = all, []object{{"name": "server", "volumeMounts": mounts}}
	return pod
}

func TestWhichPodsLoseData(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		volumes              string
		onReplace, onRestart bool
	}{
		{"pvc store /srv/store", false, false},
		{"pvc pgdata /var/lib/postgresql/data, emptyDir scratch-data /run, emptyDir shm /dev/shm", false, false},
		{"emptyDir cookie /var/lib/rabbitmq/, pvc persistence /var/lib/rabbitmq/mnesia/", false, false},
		{"emptyDir istio-data /var/lib/istio/data, pvc data /bitnami/mysql, emptyDir empty-dir /tmp", false, false},
		{"emptyDir data", true, false},
		{"ephemeral store /var/lib/etcd", true, false},
		{"hostPath store /var/lib/etcd", true, false},
		{"pvc store /backups, emptyDir store2 /var/lib/mysql", true, false},
		{"pvc wal /var/lib/postgresql/wal, emptyDir main /var/lib/postgresql/data", true, false},
		{"pvc backup, emptyDir data", true, false},
		{"pvc store /var/log/mysql", true, true},
		{"pvc seed /data ro", true, true},
		{"pvc unmounted, emptyDir tmp /tmp", true, true},
		{"configMap data /data", true, true},
	} {
		on := connectTo(t, &operated{pods: []object{primary("db-1"), withVolumes(replica("db-2"), strings.Split(c.volumes, ", ")...)}})
		theirs := dbSelector()
		theirs.Program = "etcd"
		for _, f := range []struct {
			text  string
			loses bool
		}{{"pause(n1)", false}, {"one-of(pause(n1), delete-pod(n1))", c.onReplace}, {"rollout()", c.onReplace}, {"crash(n1)", c.onRestart}, {"stop(n1)", c.onRestart}} {
			for _, on.AcceptDataLoss = range []bool{false, true} {
				losing, err := on.CheckDataLoss(t.Context(), theirs, []chaos.Fault{parseFault(t, f.text)})
				if (err != nil) != (f.loses && !on.AcceptDataLoss) || (len(losing) == 1) != (f.loses && on.AcceptDataLoss) {
					t.Errorf("%s, %s, accepted %t: %q, %v", c.volumes, f.text, on.AcceptDataLoss, losing, err)
				}
				if err != nil && (f.text == "rollout()" || f.text == "crash(n1)") {
					messages.Error(t, c.volumes+": "+f.text, err)
				}
			}
		}
	}
}

// The check before the run is not enough, because a pod can be replaced by one with other volumes.
func TestEachInjectionGuardsData(t *testing.T) {
	uncontrolled := primary("db-1")
	uncontrolled["metadata"].(object)["ownerReferences"] = []object{{"kind": "ConfigMap", "name": "db"}}
	for _, pod := range []object{withVolumes(primary("db-1"), "emptyDir data /data"), uncontrolled} {
		for _, fault := range []string{"delete-pod(leader)", "force-delete-pod(leader)", "evict-pod(leader)"} {
			for _, accept := range []bool{false, true} {
				o := &operated{pods: []object{primary("db-1")}}
				s := mustSelect(t, o, dbSelector())
				s.AcceptDataLoss = accept
				o.set(pod)
				if _, err := injectNow(t, s, fault); (err == nil) != accept || postponed(err) || (len(o.changes) > 0) != accept {
					t.Errorf("%s, accepted %t: %v, sent %q", fault, accept, err, o.changes)
				}
			}
		}
	}
}

// visit attaches to one existing pod, in a cluster whose budgets cannot be listed.
func visit(t *testing.T, pod object, ignoreBudget string) (*kubernetes.Guest, *fake) {
	f, workload := &fake{existing: []object{pod}}, theirs(t, "app=db")
	workload.Port, workload.Theirs.IgnoreBudget = listen(t), ignoreBudget
	g, err := connect(t, f).Visit(host.World{Nodes: []string{"n1"}}, workload)
	if err != nil {
		t.Fatal(err)
	}
	return g, f
}

func TestGuestGuardsData(t *testing.T) {
	g, f := visit(t, withVolumes(dbPod("db-0", "primary", "StatefulSet", ready)), kubernetes.AllBudgets)
	defer g.Close()
	errs := map[string]error{"crash": g.Crash("n1"), "stop": g.Stop(t.Context(), "n1")}
	for _, how := range []chaos.Replacement{chaos.Deleted, chaos.ForceDeleted, chaos.Evicted, chaos.Drained, chaos.RolledBy} {
		_, errs[string(how)] = g.Replace(t.Context(), how, []string{"n1"})
	}
	for fault, err := range errs {
		if !strings.Contains(fmt.Sprint(err), "--accept-data-loss") || len(f.deleted) > 0 {
			t.Errorf("%s: %v, deleted %q", fault, err, f.deleted)
		}
	}
}

func TestBudgetsThatCannotBeListed(t *testing.T) {
	messages := golden.Open(t)
	for _, ignore := range []string{"", "other", kubernetes.AllBudgets} {
		allowed := ignore == kubernetes.AllBudgets
		o, theirs := &operated{pods: []object{primary("db-1")}, hidesBudgets: true}, dbSelector()
		theirs.IgnoreBudget = ignore
		_, err := injectNow(t, mustSelect(t, o, theirs), "delete-pod(leader)")
		if (err == nil) != allowed || postponed(err) || (len(o.changes) > 0) != allowed {
			t.Errorf("behind endpoints, ignoring %q: %v, sent %q", ignore, err, o.changes)
		}
		if !allowed {
			messages.Error(t, "ignoring "+cmp.Or(ignore, "none"), err)
		}
		g, f := visit(t, dbPod("db-0", "primary", "StatefulSet", ready), ignore)
		if _, err := g.Replace(t.Context(), chaos.Deleted, []string{"n1"}); (err == nil) != allowed || postponed(err) || (len(f.deleted) > 0) != allowed {
			t.Errorf("as nodes, ignoring %q: %v, deleted %q", ignore, err, f.deleted)
		}
		g.Close()
	}
}
