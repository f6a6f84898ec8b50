package kube

import (
	"regexp"
	"slices"
)

// Kubernetes does not say where a server keeps its data. This file infers it from a pod's volumes.

// A volume is an entry of a pod's volumes. At most one of its sources is set.
type volume struct {
	Name                                                 string
	PersistentVolumeClaim, HostPath, EmptyDir, Ephemeral *struct{}
}

type mount struct {
	Name, MountPath string
	ReadOnly        bool
}

var (
	// dataName matches the usual names and paths of data directories.
	dataName = regexp.MustCompile(`(data|datadir|\bdb|etcd|jetstream|mnesia|mariadb|mongodb|mysql|postgresql|rabbitmq|redis|valkey|zookeeper)/?$`)
	// otherName matches those of the directories that servers have besides their data.
	otherName = regexp.MustCompile(`backup|dump|archive|\b(logs?|conf|config|certs?|tls)\b`)
)

// mayHoldData returns the paths at which a volume is writable, and whether a server's data can be there. If
// the pod lists no mounts, only the volume's name decides.
func (p *Pod) mayHoldData(v volume) (paths []string, ok bool) {
	listed := false
	for _, c := range p.Spec.Containers {
		for _, m := range c.VolumeMounts {
			if listed = true; m.Name == v.Name && !m.ReadOnly && !otherName.MatchString(m.MountPath) {
				paths = append(paths, m.MountPath)
			}
		}
	}
	return paths, paths != nil || !listed && !otherName.MatchString(v.Name)
}

// LossOnReplacement says why the pod's data would not outlive the pod, or returns "".
//
// The data must be on a PersistentVolumeClaim. A hostPath stays behind if the new pod is scheduled elsewhere, and
// the claim of a generic ephemeral volume is deleted with its pod. Many pods have such volumes for scratch files, so
// one counts against a claim only if it looks like a data directory and no claim does.
func (p *Pod) LossOnReplacement() string {
	if p.Controller() == (Owner{}) {
		return "it has no controller that would replace it"
	}
	claimed, local := false, ""
	for _, v := range p.Spec.Volumes {
		paths, ok := p.mayHoldData(v)
		atDataPath := slices.ContainsFunc(paths, dataName.MatchString)
		switch {
		case !ok:
		case v.PersistentVolumeClaim != nil && atDataPath:
			return ""
		case v.PersistentVolumeClaim != nil:
			claimed = true
		case v.local() != "" && local == "" && (atDataPath || dataName.MatchString(v.Name)):
			local = "its data is on the " + v.local() + " volume " + v.Name + ", and not on a PersistentVolumeClaim"
		}
	}
	if local == "" && !claimed {
		return "it has no PersistentVolumeClaim for its data"
	}
	return local
}

// LossOnRestart says why the pod's data would not outlive its server, or returns "". A container that
// restarts keeps its volumes, but gets a new file system.
func (p *Pod) LossOnRestart() string {
	for _, v := range p.Spec.Volumes {
		paths, ok := p.mayHoldData(v)
		if ok && (v.PersistentVolumeClaim != nil || v.local() != "" && (slices.ContainsFunc(paths, dataName.MatchString) || dataName.MatchString(v.Name))) {
			return ""
		}
	}
	return "it has no volume for its data, and a restarted container starts empty"
}

// local returns the kind of a writable volume that a new pod may not get back, or "".
func (v volume) local() string {
	switch {
	case v.EmptyDir != nil:
		return "emptyDir"
	case v.Ephemeral != nil:
		return "ephemeral"
	case v.HostPath != nil:
		return "hostPath"
	}
	return ""
}
