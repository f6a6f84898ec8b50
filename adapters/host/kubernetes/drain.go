package kubernetes

import (
	"context"
	"errors"

	yaml "go.yaml.in/yaml/v4"

	"nines/adapters/host/kube"
	"nines/chaos"
)

// A drain affects only the trial's pods. A guard pod with an anti-affinity to them is placed on the
// evicted pod's Kubernetes node. This needs no RBAC permissions on nodes and disturbs no other pod, and
// the node is schedulable again once nines has exited.

// guardOf returns the name of the guard that takes the place of a pod.
func guardOf(pod string) string { return pod + "-guard" }

func (s *Site) drain(ctx context.Context, pods []*kube.Pod) error {
	for _, p := range pods {
		guard, err := s.guard(p.Metadata.Name, p.Spec.NodeName)
		if err != nil {
			return err
		}
		if err := s.api.Create(ctx, kube.Pods, guard, nil); err != nil {
			return err
		}
	}
	return s.disrupter.disrupt(ctx, chaos.Drained, pods)
}

// undrain deletes the guards, so that the pods can return. It does so even if ctx is done.
func (s *Site) undrain(ctx context.Context, pods []*kube.Pod) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), requestTimeout)
	defer cancel()
	var all error
	for _, p := range pods {
		all = errors.Join(all, s.api.Remove(ctx, kube.Pods, guardOf(p.Metadata.Name)))
	}
	return all
}

// GuardManifest returns the YAML of the pod that the fault drain adds to the objects of [Manifests], with
// placeholders for the drained pod and its node. It returns "" if the workload's pods cannot be drained.
func GuardManifest(name string, w Workload) (string, error) {
	if w.Privileged || w.Theirs == nil && w.Volume == "" {
		return "", nil
	}
	s := &Site{name: name, tools: w.Tools, security: w.securityContext(), overlay: w.Overlay, match: w.serverLabels(name)}
	guard, err := s.guard("drained-pod", "node-of-drained-pod")
	if err != nil {
		return "", err
	}
	delete(guard["metadata"].(kube.Object), "ownerReferences") // as in the other objects, the owner does not exist yet
	text, err := yaml.Marshal(guard)
	return string(text), err
}

// guard returns the pod that takes the place of another on a Kubernetes node.
func (s *Site) guard(pod, machine string) (kube.Object, error) {
	return s.overlay.Apply(kube.Object{
		"apiVersion": "v1", "kind": "Pod",
		"metadata": kube.Object{
			"name": guardOf(pod), "ownerReferences": s.owner,
			"labels": kube.Object{"app.kubernetes.io/managed-by": "nines", partOf: s.name, "app.kubernetes.io/component": "guard"},
		},
		"spec": kube.Object{
			"nodeName": machine, "terminationGracePeriodSeconds": 0, "automountServiceAccountToken": false,
			"securityContext": s.security,
			"affinity": kube.Object{"podAntiAffinity": kube.Object{"requiredDuringSchedulingIgnoredDuringExecution": []kube.Object{{
				"topologyKey": "kubernetes.io/hostname", "labelSelector": kube.Object{"matchLabels": s.match},
			}}}},
			"containers": []kube.Object{{
				"name": "guard", "image": s.tools, "command": []string{"/bin/busybox", "sleep", "2147483647"},
				"securityContext": kube.Object{"allowPrivilegeEscalation": false, "capabilities": kube.Object{"drop": []string{"ALL"}}},
			}},
		},
	})
}
