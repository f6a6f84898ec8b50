package kubernetes

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"os"
	"slices"
	"strings"

	"nines/adapters/host/kube"
)

// Theirs selects a user's existing pods. nines injects the scenario's faults into them, but does not
// delete them when the trial ends.
type Theirs struct {
	Labels  map[string]string // labels that select exactly these pods
	Program string            // the server's process name, as ps shows it
	// Abort is a signal that terminates the server immediately. It replaces SIGKILL if the server is PID
	// 1, which SIGKILL cannot reach from inside the container.
	Abort string

	Leader       map[string]string // the labels that only the leader's pod has; see [Selection]
	IgnoreBudget string            // the name of a PodDisruptionBudget that deletions may violate, or [AllBudgets]
	Port         int               // the client port; 0 for the container port named client, or else that of the workload
	Domain       string            // the cluster's DNS domain; "" for that of the pod in which nines runs, or cluster.local
}

// ParseLabels parses an equality-based label selector, such as app=etcd,tier=db.
func ParseLabels(text string) (map[string]string, error) {
	all := make(map[string]string)
	for item := range strings.SplitSeq(text, ",") {
		name, value, ok := strings.Cut(strings.TrimSpace(item), "=")
		value = strings.TrimPrefix(value, "=") // kubectl also accepts ==
		if !ok || name == "" || strings.ContainsAny(name+value, "!=() ") {
			return nil, fmt.Errorf("%q: want LABEL=VALUE, such as app=etcd, or a comma-separated list", text)
		}
		all[name] = value
	}
	return all, nil
}

// String returns the labels as a kubectl selector.
func (t *Theirs) String() string { return formatLabels(t.Labels) }

func formatLabels(labels map[string]string) string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		all = append(all, name+"="+labels[name])
	}
	return strings.Join(all, ",")
}

// members returns the pods that t selects, except for bystanders such as finished pods and those of
// Jobs.
func (c *Cluster) members(ctx context.Context, t *Theirs) ([]*kube.Pod, error) {
	pods, err := c.pods(ctx, t.String())
	return slices.DeleteFunc(pods, isBystander), err
}

// isBystander reports whether a pod has finished, belongs to a Job such as a backup, or runs nines
// itself. Such pods often have the same labels as the servers.
func isBystander(p *kube.Pod) bool {
	self, err := os.Hostname()
	return err == nil && cmp.Or(p.Spec.Hostname, p.Metadata.Name) == self ||
		p.Controller().Kind == "Job" || p.Status.Phase == "Succeeded" || p.Status.Phase == "Failed"
}

func notReadyError(p *kube.Pod) error {
	reason, _ := p.WaitingReason()
	if p.Terminating() {
		reason = "it is terminating"
	}
	return fmt.Errorf("pod %s is not ready (%s): all pods must be ready before faults are injected", p.Metadata.Name, cmp.Or(reason, "no reason reported"))
}

// find returns the selected pods, sorted by name, and checks that they are the given number of ready
// pods of one StatefulSet.
func (c *Cluster) find(ctx context.Context, nodes int, t *Theirs) ([]*kube.Pod, error) {
	pods, err := c.members(ctx, t)
	if err != nil {
		return nil, err
	}
	if len(pods) == 0 {
		return nil, c.noPodsError(ctx, t)
	}
	owner := pods[0].Controller()
	for _, p := range pods {
		switch m := p.Controller(); {
		case m != owner:
			return nil, fmt.Errorf("pods of %s and of %s have the label %s: use a selector that matches the nodes of only one cluster", ownerName(owner), ownerName(m), t)
		case m.Kind != "StatefulSet":
			return nil, fmt.Errorf("pod %s belongs to %s: want pods of a StatefulSet, which keep their names; for other pods, add --endpoints with the address of their Service", p.Metadata.Name, ownerName(m))
		case !p.Ready():
			return nil, notReadyError(p)
		}
	}
	if len(pods) != nodes {
		return nil, fmt.Errorf("the number of pods with the label %s is %d, but the scenario needs %d: use --nodes %[2]d", t, len(pods), nodes)
	}
	return pods, nil
}

// Selected returns the names of the existing pods that become the nodes of a trial, in node order.
func (c *Cluster) Selected(ctx context.Context, nodes int, t *Theirs) ([]string, error) {
	pods, err := c.find(ctx, nodes, t)
	if err != nil {
		return nil, fmt.Errorf("kubernetes, namespace %s: %w", c.api.Namespace, err)
	}
	return namesOf(pods), nil
}

// unselected returns the names of the other pods of the selected pods' StatefulSet.
func (c *Cluster) unselected(ctx context.Context, selected []*kube.Pod) (names []string, err error) {
	all, err := c.pods(ctx, "")
	for _, p := range all {
		same := func(s *kube.Pod) bool { return s.Metadata.Name == p.Metadata.Name }
		if p.Controller() == selected[0].Controller() && !slices.ContainsFunc(selected, same) {
			names = append(names, p.Metadata.Name)
		}
	}
	return names, err
}

func ownerName(o kube.Owner) string {
	if o.Name == "" {
		return "no controller"
	}
	return o.Kind + " " + o.Name
}

// pods lists the pods that match a label selector, or all pods if it is empty.
func (c *Cluster) pods(ctx context.Context, label string) ([]*kube.Pod, error) {
	var list struct{ Items []*kube.Pod }
	if err := c.api.Get(ctx, kube.Pods, "", url.Values{"labelSelector": {label}}, &list); err != nil {
		return nil, err
	}
	byNumber := func(a, b *kube.Pod) int { // n-10 comes after n-9
		return cmp.Or(cmp.Compare(len(a.Metadata.Name), len(b.Metadata.Name)), cmp.Compare(a.Metadata.Name, b.Metadata.Name))
	}
	slices.SortFunc(list.Items, byNumber)
	return list.Items, nil
}

// noPodsError reports that no pod matches the selector, and suggests labels that do exist.
func (c *Cluster) noPodsError(ctx context.Context, t *Theirs) error {
	all, err := c.pods(ctx, "")
	if err != nil {
		return err
	}
	if slices.ContainsFunc(all, func(p *kube.Pod) bool { return p.HasLabels(t.Labels) && isBystander(p) }) {
		return fmt.Errorf("the pods with the label %s have finished, belong to a Job, or run nines itself: select the pods of the servers", t)
	}
	others := make(map[string]bool)
	for _, p := range all {
		for _, name := range append(slices.Sorted(maps.Keys(t.Labels)), "app.kubernetes.io/name", "app") {
			if value := p.Metadata.Labels[name]; value != "" {
				others[name+"="+value] = true
				break
			}
		}
	}
	hint := "the namespace has no pods: check --namespace"
	if len(others) > 0 {
		hint = "there are pods with " + strings.Join(slices.Sorted(maps.Keys(others)), ", ")
	} else if len(all) > 0 {
		hint = "list the labels with kubectl get pods --show-labels"
	}
	return fmt.Errorf("no pod has the label %s: %s", t, hint)
}
