package kube

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// A Pod holds the fields of a pod that nines reads.
type Pod struct {
	Metadata struct {
		Name, UID         string
		ResourceVersion   string
		Labels            map[string]string
		Annotations       map[string]string
		OwnerReferences   []Owner
		CreationTimestamp time.Time
		DeletionTimestamp *time.Time
	}
	Spec struct {
		NodeName, Hostname, Subdomain string
		Containers                    []struct {
			Name  string
			Ports []struct {
				Name          string
				ContainerPort int
			}
			VolumeMounts []mount
		}
		Volumes []volume
	}
	Status struct {
		Phase, PodIP          string
		Conditions            []condition
		InitContainerStatuses []containerStatus
		ContainerStatuses     []containerStatus
	}
}

// An Owner is an entry of an object's ownerReferences.
type Owner struct {
	Kind, Name, UID string
	Controller      bool
}

type condition struct{ Type, Status, Message string }

type containerStatus struct {
	Name             string
	Ready            bool
	State, LastState struct {
		Running    *struct{}
		Waiting    *struct{ Reason, Message string }
		Terminated *struct {
			Reason, Message string
			ExitCode        int
		}
	}
}

// Running reports whether the pod has an IP address, all its containers are running, and it is not being
// deleted.
func (p *Pod) Running() bool {
	return !p.Terminating() && p.Status.PodIP != "" && len(p.Status.ContainerStatuses) > 0 &&
		!slices.ContainsFunc(p.Status.ContainerStatuses, func(c containerStatus) bool { return c.State.Running == nil })
}

// Controller returns the pod's controller, or the zero Owner if it has none.
func (p *Pod) Controller() Owner {
	for _, o := range p.Metadata.OwnerReferences {
		if o.Controller {
			return o
		}
	}
	return Owner{}
}

// Ready reports whether the pod is running, and all its containers and readiness gates are ready.
func (p *Pod) Ready() bool {
	return p.Running() && !slices.ContainsFunc(p.Status.ContainerStatuses, func(c containerStatus) bool { return !c.Ready }) &&
		!slices.ContainsFunc(p.Status.Conditions, func(c condition) bool { return c.Type == "Ready" && c.Status != "True" })
}

// Terminating reports whether the pod is being deleted.
func (p *Pod) Terminating() bool { return p.Metadata.DeletionTimestamp != nil }

// Ended reports whether all containers of the pod have ended for good.
func (p *Pod) Ended() bool { return p.Succeeded() || p.Status.Phase == "Failed" }

// Succeeded reports whether the pod has ended without a failure.
func (p *Pod) Succeeded() bool { return p.Status.Phase == "Succeeded" }

// Exit returns the exit code of a container, with its reason and the last lines of its termination message.
// The code is -1 if it is unknown.
func (p *Pod) Exit(container string) (code int, details string) {
	for _, c := range p.Status.ContainerStatuses {
		if t := c.State.Terminated; c.Name == container && t != nil {
			return t.ExitCode, strings.TrimSpace(t.Reason + "\n  " + lastLines(t.Message))
		}
	}
	return -1, ""
}

// HasLabels reports whether the pod has all these labels.
func (p *Pod) HasLabels(labels map[string]string) bool {
	for name, want := range labels {
		if got, ok := p.Metadata.Labels[name]; !ok || got != want {
			return false
		}
	}
	return true
}

// AnyVersion returns a copy of the pod that [Client.DeletePod] deletes even if it was modified.
func (p *Pod) AnyVersion() *Pod {
	q := *p
	q.Metadata.ResourceVersion = ""
	return &q
}

// transientReasons are the waiting reasons that may resolve by themselves.
var transientReasons = []string{"", "ContainerCreating", "PodInitializing", "ErrImagePull"}

// WaitingReason returns the reason that Kubernetes gives for the pod not running, or "". persistent is
// true if waiting is unlikely to help, as when Kubernetes has already retried.
func (p *Pod) WaitingReason() (message string, persistent bool) {
	for _, c := range p.Status.Conditions {
		if c.Type == "PodScheduled" && c.Status == "False" {
			return c.Message, false
		}
	}
	for _, c := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
		w := c.State.Waiting
		if w == nil || w.Message == "" {
			continue
		}
		message = w.Reason + ": " + w.Message
		if t := c.LastState.Terminated; t != nil {
			message = fmt.Sprintf("the container exited with code %d: %s", t.ExitCode, lastLines(t.Message))
		}
		return message, !slices.Contains(transientReasons, w.Reason)
	}
	return "", false
}

// lastLines returns the last few lines of a container's output.
func lastLines(text string) string {
	const some = 5
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return strings.Join(lines[max(0, len(lines)-some):], "\n  ")
}
