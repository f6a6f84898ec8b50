package chaos

import (
	"context"
	"regexp"
	"slices"
	"strconv"

	"nines/bench"
)

// A frontedCluster has an application in front of it. Its methods for processes and links also take the names of the
// application's instances, which are not among its nodes.
type frontedCluster interface {
	Instances() []string
}

func instancesOf(c bench.Cluster) []string {
	if f, ok := c.(frontedCluster); ok {
		return f.Instances()
	}
	return nil
}

// applicationWord is the target for all instances. With a number, it is the name of one.
const applicationWord = "app"

var instanceSyntax = regexp.MustCompile(`^` + applicationWord + `([1-9]\d{0,2})?$`)

// InstanceNames returns the names of an application's instances. It is an implementation detail of nines.
func InstanceNames(n int) (names []string) {
	for i := range n {
		names = append(names, applicationWord+strconv.Itoa(i+1))
	}
	return names
}

// InstancesNeeded returns how many instances of an application a fault needs, or 0 if it targets none. It is an
// implementation detail of nines.
func InstancesNeeded(f Fault) (n int) {
	walk(f, func(p *fault) { n = max(n, p.instancesNeeded()) })
	return n
}

func (f *fault) instancesNeeded() (n int) {
	for _, s := range f.on {
		if s.role == instance {
			n = max(n, 1, s.count)
		}
	}
	return n
}

// checkInstances rejects the faults that do not apply to the instances that they name.
func (c *call) checkInstances(written span) {
	switch k := c.f.kind; {
	case c.f.instancesNeeded() == 0:
	case !k.clients && !slices.Contains([]string{"crash", "stop", "pause"}, k.Name):
		c.fail(written.Pos, "%s does not apply to the application: want crash, stop, pause, or a network fault such as isolate(app1)", k.Name)
	case c.f.namesClients():
		c.fail(written.Pos, "the clients include the application, and no fault separates it from the load: want nodes, as in partition(app | leader)")
	case k.measure == processName && len(c.args) > 0:
		c.fail(c.args[0].Pos, "an instance of the application has no named processes: want %s(%s)", k.Name, written.Text)
	}
}

// endsOf returns the names that the indices of a call's targets refer to. The instances or the clients follow the nodes.
func (t Target) endsOf(f *fault) []string {
	switch nodes := t.Cluster.Nodes(); {
	case f.instancesNeeded() > 0:
		return slices.Concat(nodes, instancesOf(t.Cluster))
	case f.namesClients():
		return append(slices.Clip(nodes), Clients)
	default:
		return nodes
	}
}

// An instanceFault is an active fault of instances or their links. It hides that fault's type and nodes, so that nothing
// takes it for harm to the cluster.
type instanceFault struct{ Injected }

func (instanceFault) Nodes() []string { return nil }

func (f instanceFault) awaitNodes(ctx context.Context) error {
	if a, ok := f.Injected.(nodeAwaiter); ok {
		return a.awaitNodes(ctx)
	}
	return nil
}
