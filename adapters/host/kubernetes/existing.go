package kubernetes

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"nines/adapters/host"
	"nines/adapters/host/kube"
	"nines/bench"
	"nines/chaos"
)

// A Guest is a [Site] of existing pods that nines did not create. Kubernetes restarts a server that
// exits, and nines cannot keep it down.
type Guest struct {
	*Site
	existing *Theirs
	shells   map[string]serverShell // by node name
	shellErr error                  // why the servers cannot be signaled, or nil

	others []string // pods of the same StatefulSet that the selector leaves out

	pauseLease time.Duration // how long a pod stays paused without contact with nines
	mu         sync.Mutex
	paused     map[string]*pause // by node name
}

// A serverShell says where a shell can signal the server of a pod.
type serverShell struct {
	container string // a container with a shell that can see the server
	isInit    bool   // the server is PID 1
}

// Visit attaches to the existing pods that a workload selects, and returns when all are reachable.
func (c *Cluster) Visit(w host.World, workload Workload) (*Guest, error) {
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	pods, err := c.find(ctx, len(w.Nodes), workload.Theirs)
	if err != nil {
		return nil, fmt.Errorf("kubernetes, namespace %s: %w", c.api.Namespace, err)
	}
	others, err := c.unselected(ctx, pods)
	if err != nil {
		return nil, fmt.Errorf("kubernetes, namespace %s: %w", c.api.Namespace, err)
	}
	s := c.newSite(w, workload)
	s.match, s.set, s.persistent = workload.serverLabels(s.name), pods[0].Controller().Name, true
	s.port = cmp.Or(workload.Theirs.Port, clientPort(pods[0]), workload.Port)
	domain := cmp.Or(workload.Theirs.Domain, clusterDomain())
	for i, p := range pods {
		s.addNode(w.Nodes[i], p.Metadata.Name, "")
		at := &s.places[i].Client
		if p.Spec.Subdomain != "" { // use the pod's DNS name, which is the name in its certificate
			*at = strings.Join([]string{p.Metadata.Name, p.Spec.Subdomain, c.api.Namespace, "svc", domain}, ".")
		}
		if s.port != workload.Port {
			*at = net.JoinHostPort(*at, strconv.Itoa(s.port))
		}
	}
	if err := s.open(workload, workload.Theirs.String(), partOf+"="+s.name); err != nil {
		return nil, err
	}
	g := &Guest{Site: s, existing: workload.Theirs, shells: make(map[string]serverShell), others: others, pauseLease: pauseLease, paused: make(map[string]*pause)}
	for i, p := range pods {
		if g.shells[w.Nodes[i]], g.shellErr = g.findShell(ctx, p); g.shellErr != nil {
			break
		}
	}
	return g, nil
}

// findServer is a shell fragment that sets $s to the server's PID.
const findServer = `for p in /proc/[0-9]*; do c=; read -r c 2>/dev/null <$p/comm; [ "$c" = %[1]s ] && s=${p#/proc/} && break; done
[ "$s" ] || { echo "no process named %[1]s" >&2; exit 1; }
`

func (g *Guest) shell(script string) []string {
	return []string{"sh", "-c", fmt.Sprintf(findServer, g.existing.Program) + script}
}

// findShell finds a container of a pod from which its server can be signaled.
func (g *Guest) findShell(ctx context.Context, p *kube.Pod) (serverShell, error) {
	var why error
	for _, c := range p.Spec.Containers {
		out, err := g.api.Exec(ctx, p.Metadata.Name, c.Name, nil, g.shell("kill -0 $s && echo $s")...)
		if err == nil {
			return serverShell{c.Name, strings.TrimSpace(out) == "1"}, nil
		}
		why = errors.Join(why, fmt.Errorf("container %s: %w", c.Name, err))
	}
	return serverShell{}, fmt.Errorf("pod %s has no container with a shell that can signal its server: %w", p.Metadata.Name, why)
}

// Excuse implements [chaos.Excuser].
func (g *Guest) Excuse(lacks chaos.Caps) error {
	if lacks&(chaos.CanCrash|chaos.CanStop|chaos.CanPause) != 0 && g.shellErr != nil {
		return g.shellErr
	}
	for node, h := range g.shells {
		if lacks&chaos.CanPause != 0 && h.isInit {
			return fmt.Errorf("the server is PID 1 in pod %s and cannot be paused from inside the pod: set shareProcessNamespace: true", g.pods[node])
		}
	}
	return g.Site.Excuse(lacks)
}

// Refuses implements [chaos.Refuser].
func (g *Guest) Refuses(kind string) error {
	if kind == "rollout" && len(g.others) > 0 {
		return fmt.Errorf("a rollout of StatefulSet %s would also restart %s, which the selector leaves out", g.set, strings.Join(g.others, ", "))
	}
	if bench.AddsRequests(kind) {
		return fmt.Errorf("%s would exceed the load that was planned for this existing cluster", kind)
	}
	return g.Site.Refuses(kind)
}

// Crash kills the server of a node.
func (g *Guest) Crash(node string) error {
	signal := "KILL"
	if g.shells[node].isInit {
		signal = g.existing.Abort
	}
	return g.signal(context.Background(), node, signal)
}

// Stop sends SIGTERM to the server of a node and waits for it to exit.
func (g *Guest) Stop(ctx context.Context, node string) error { return g.signal(ctx, node, "TERM") }

// signal sends a signal to the server and waits for it to exit. The shell's container may exit with it.
func (g *Guest) signal(ctx context.Context, node, signal string) error {
	pods, err := g.currentPods([]string{node})
	if err == nil {
		err = g.disrupter.guardData(pods, (*kube.Pod).LossOnRestart)
	}
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, gracePeriod)
	defer cancel()
	p, err := g.start(ctx, node, "echo found; kill -"+signal+" $s; while kill -0 $s 2>/dev/null; do sleep 0.1; done")
	if err != nil {
		return err
	}
	defer p.Close()
	defer context.AfterFunc(ctx, func() { p.Close() })()
	out, err := io.ReadAll(p)
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("the server in pod %s has not exited after %v", g.pods[node], gracePeriod)
	case len(out) == 0:
		return fmt.Errorf("signal the server in pod %s: %w", g.pods[node], err)
	}
	return nil
}

func (g *Guest) start(ctx context.Context, node, script string) (*kube.Process, error) {
	p, err := g.api.Start(ctx, g.pods[node], g.shells[node].container, g.shell(script)...)
	if err != nil {
		return nil, fmt.Errorf("run a command in pod %s: %w", g.pods[node], err)
	}
	return p, nil
}

// Close implements [host.Site]. It resumes paused servers and otherwise leaves the existing pods
// unchanged.
func (g *Guest) Close() error {
	var errs []error
	for _, p := range g.places {
		errs = append(errs, g.Resume(p.Name))
	}
	return errors.Join(append(errs, g.Site.Close())...)
}

// Secure reports whether the client port uses TLS.
func (g *Guest) Secure(ctx context.Context) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	conn, err := g.Dial(ctx, g.places[0].ClientAt(fmt.Sprint(g.port)))
	if err != nil {
		return false, err
	}
	defer conn.Close()
	err = tls.Client(conn, &tls.Config{InsecureSkipVerify: true}).HandshakeContext(ctx) // only a probe: the real clients verify the certificate
	var alert tls.AlertError
	return err == nil || errors.As(err, &alert), nil
}

// clientPort returns the container port that is named client or etcd-client, or 0.
func clientPort(p *kube.Pod) int {
	for _, c := range p.Spec.Containers {
		for _, port := range c.Ports {
			if port.Name == "client" || port.Name == "etcd-client" {
				return port.ContainerPort
			}
		}
	}
	return 0
}
