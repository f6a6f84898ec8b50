package kubernetes

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/adapters/host/kube"
	"nines/chaos"
)

// Network and disk faults use Chaos Mesh, if it is installed, with one object per affected link or disk.
// The trial's Job owns these objects too, so Chaos Mesh heals the faults if nines dies.

const meshGroup = "chaos-mesh.org/v1alpha1"

// The Chaos Mesh kinds that nines uses.
const (
	networkChaos = "NetworkChaos"
	ioChaos      = "IOChaos"
)

// meshKind returns the API resource of a Chaos Mesh kind.
func meshKind(kind string) kube.Kind {
	return kube.Kind{Group: meshGroup, Plural: strings.ToLower(kind)}
}

// findMesh returns the Chaos Mesh kinds that the user can list.
func (s *Site) findMesh(ctx context.Context) []string {
	return slices.DeleteFunc([]string{networkChaos, ioChaos}, func(kind string) bool {
		return s.api.Get(ctx, meshKind(kind), "", url.Values{"limit": {"1"}}, nil) != nil
	})
}

// faultAnnotation is the annotation that holds a fault's description for [Site.Hurts].
const faultAnnotation = "nines/hurts"

// requestTimeout limits API requests that the fault schedule waits for.
const requestTimeout = 5 * time.Second

// networkChaosSpec translates a link fault to the spec of a NetworkChaos.
func networkChaosSpec(f chaos.LinkFault) (kube.Object, error) {
	const independent = "0" // no correlation with the previous packet
	switch f {
	case chaos.LinkFault{Cut: true}:
		return kube.Object{"action": "partition"}, nil
	case chaos.LinkFault{Delay: f.Delay, Jitter: f.Jitter}:
		return kube.Object{"action": "delay", "delay": kube.Object{"latency": milliseconds(f.Delay), "jitter": milliseconds(f.Jitter), "correlation": independent}}, nil
	case chaos.LinkFault{Loss: f.Loss}:
		return kube.Object{"action": "loss", "loss": kube.Object{"loss": strconv.FormatFloat(100*f.Loss, 'f', -1, 32), "correlation": independent}}, nil
	case chaos.LinkFault{Rate: f.Rate}:
		backlog := int64(chaos.Backlog.Seconds() * float64(f.Rate))
		return kube.Object{"action": "bandwidth", "bandwidth": kube.Object{"rate": fmt.Sprint(f.Rate, "bps"), "limit": max(1, backlog), "buffer": 10000}}, nil
	}
	return nil, fmt.Errorf("%v: Chaos Mesh has no such fault", f)
}

// HurtLink implements [chaos.Linker].
func (s *Site) HurtLink(from, to string, f chaos.LinkFault) (func() chaos.LinkHarm, error) {
	spec, err := networkChaosSpec(f)
	if err != nil {
		return nil, err
	}
	spec["direction"], spec["target"] = "to", kube.Object{"mode": "all", "selector": s.selector(to)}
	heal, err := s.createChaos(networkChaos, from, spec, fmt.Sprintf("link %s -> %s (%v)", from, to, f))
	if err != nil {
		return nil, err
	}
	return func() chaos.LinkHarm { heal(); return chaos.LinkHarm{Uncounted: true} }, nil
}

// HurtDisk implements [chaos.Disker].
func (s *Site) HurtDisk(node string, f chaos.DiskFault) (func() chaos.DiskHarm, error) {
	if f != (chaos.DiskFault{SyncDelay: f.SyncDelay}) {
		return nil, fmt.Errorf("%v: Chaos Mesh has no such fault", f)
	}
	heal, err := s.createChaos(ioChaos, node, kube.Object{
		"action": "latency", "delay": milliseconds(f.SyncDelay), "methods": []string{"fsync", "fsyncdir"}, "percent": 100,
		"containerNames": []string{"server"}, "volumePath": dataDir,
	}, fmt.Sprintf("disk of %s (%v)", node, f))
	if err != nil {
		return nil, err
	}
	return func() chaos.DiskHarm { heal(); return chaos.DiskHarm{Uncounted: true} }, nil
}

func (s *Site) selector(node string) kube.Object {
	return kube.Object{"pods": kube.Object{s.api.Namespace: []string{s.pods[node]}}}
}

// createChaos creates a Chaos Mesh object for the pod of a node, and returns when it is in effect.
// [Site.Hurts] reports it with the given description.
func (s *Site) createChaos(kind, node string, spec kube.Object, description string) (heal func(), err error) {
	spec["mode"], spec["selector"] = "all", s.selector(node)
	s.mu.Lock()
	s.faults++
	name := fmt.Sprintf("%s-%d", s.name, s.faults)
	s.mu.Unlock()
	o := kube.Object{
		"apiVersion": meshGroup, "kind": kind, "spec": spec,
		"metadata": kube.Object{"name": name, "labels": labels(s.name), "ownerReferences": s.owner, "annotations": kube.Object{faultAnnotation: description}},
	}
	requested := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	if err := s.api.Create(ctx, meshKind(kind), o, nil); err != nil {
		return nil, err
	}
	heal = func() {
		if err := s.removeChaos(kind, name); err != nil { // the fault stays in the list of active faults, which fails the trial
			s.log(node, fmt.Sprintf("%s could not be removed: %v", name, err))
		}
	}
	if err := s.awaitInjection(kind, name, requested); err != nil {
		heal()
		return nil, err
	}
	return heal, nil
}

// Hurts implements [chaos.Sufferer]. It lists the faults that Chaos Mesh reports as injected.
func (s *Site) Hurts() (all []string) {
	for _, kind := range s.mesh {
		objects, err := s.listChaos(kind)
		if err != nil {
			all = append(all, fmt.Sprintf("%s (cannot read the state from Chaos Mesh: %v)", kind, err))
		}
		for _, o := range objects {
			if o.injected() {
				all = append(all, o.Metadata.Annotations[faultAnnotation])
			}
		}
	}
	return all
}

// milliseconds formats a duration as Chaos Mesh accepts it, with one unit and without a micro sign.
func milliseconds(d time.Duration) string {
	return strconv.FormatFloat(float64(d)/float64(time.Millisecond), 'f', -1, 64) + "ms"
}
