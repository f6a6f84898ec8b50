package registry

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/adapters/host"
	"nines/adapters/host/kubernetes"
	"nines/adapters/server/etcd"
	"nines/adapters/system"
	"nines/chaos"
)

// selector is the setting that selects the pods of an existing cluster.
const selector = "selector"

// privileged is the setting that lets pods run a fault injection agent.
const privileged = "privileged"

// Settings for existing pods.
const (
	leaderLabel   = "leader-label"
	ignoreBudget  = "ignore-budget"
	podPort       = "port"
	clusterDomain = "cluster-domain"
)

// Lodged reports whether settings make existing Kubernetes pods the nodes of the cluster. With endpoints,
// the selected pods are only the targets of faults.
func Lodged(settings map[string]string) bool {
	return settings[selector] != "" && settings["endpoints"] == ""
}

// ExistingPods describes the pods that the selector setting matches.
func ExistingPods(set map[string]string) (t *kubernetes.Theirs, err error) {
	t = &kubernetes.Theirs{IgnoreBudget: set[ignoreBudget]}
	err = system.ParseSetting(set, selector, &t.Labels, kubernetes.ParseLabels)
	if err == nil && set[leaderLabel] != "" {
		err = system.ParseSetting(set, leaderLabel, &t.Leader, kubernetes.ParseLabels)
	}
	return t, err
}

// existingEtcdPods is like [ExistingPods] for pods that become the nodes of the cluster.
func existingEtcdPods(set map[string]string) (*kubernetes.Theirs, error) {
	pods, err := ExistingPods(set)
	if err != nil {
		return nil, err
	}
	t := etcd.Theirs(pods.Labels)
	t.IgnoreBudget, t.Domain = pods.IgnoreBudget, set[clusterDomain]
	if text := set[podPort]; text != "" {
		if t.Port, err = strconv.Atoi(text); err != nil || t.Port < 1 || t.Port > math.MaxUint16 {
			return nil, fmt.Errorf("%s: %q: want a port number, such as 2379", podPort, text)
		}
	}
	return t, nil
}

// withPodFaults lets faults target the pods behind a system's endpoints, if the system has the endpoints
// setting. The system's client is not involved.
func withPodFaults(s System) System {
	if !slices.ContainsFunc(s.Settings, func(set Setting) bool { return set.Name == endpointsSetting.Name }) {
		return s
	}
	s.Caps |= chaos.CanReplace
	s.Settings = append(slices.Clip(s.Settings),
		Setting{Name: selector, Default: "", About: "Kubernetes: the label selector of an existing cluster's pods, such as app=db. --selector sets it"},
		Setting{Name: leaderLabel, Default: "", About: "Kubernetes: the label that only the leader's pod has, for a selector with endpoints. --leader-label sets it"},
		Setting{Name: ignoreBudget, Default: "", About: "Kubernetes: the name of a PodDisruptionBudget that deleting the selected pods may violate, or all. --ignore-budget sets it"})
	s.Asked = append(slices.Clip(s.Asked), selector, leaderLabel, ignoreBudget)
	prepare := s.Prepare
	s.Prepare = func(set map[string]string) (Prepared, error) {
		if err := checkSelector(set, s.RunsInPods()); err != nil {
			return Prepared{}, err
		}
		return prepare(set)
	}
	return s
}

// checkSelector validates the settings that select existing pods. inPods is true if the system can use
// such pods as its nodes.
func checkSelector(set map[string]string, inPods bool) error {
	switch {
	case set[selector] == "" && (set[leaderLabel] != "" || set[ignoreBudget] != ""):
		return errors.New("leader-label and ignore-budget are for existing pods: add --selector")
	case !Lodged(set) && inPods && (set[podPort] != "" || set[clusterDomain] != ""):
		return errors.New("port and cluster-domain are for --selector without --endpoints: remove them")
	case set[selector] == "":
		return nil
	case Lodged(set) && (!inPods || set[leaderLabel] != ""):
		return errors.New("the selector chooses only the targets of the faults: add --endpoints with the address of the pods' Service")
	}
	_, err := ExistingPods(set)
	return err
}

// podSettings returns the server settings that apply only on Kubernetes.
func podSettings() []Setting {
	return []Setting{
		{Name: "image", Default: "", About: "Kubernetes: the container image. Defaults to the official image of the version"},
		{Name: "tools", Default: "", About: "Kubernetes: an image with a static busybox in /bin. Defaults to busybox:1.37-musl"},
		{Name: privileged, Default: "", About: "Kubernetes: true runs privileged pods, in which a nines agent injects network and disk faults. Otherwise these faults need Chaos Mesh"},
		{Name: "overlay", Default: "", About: "Kubernetes: a file with a partial pod template, such as resources, tolerations or pull secrets, for all pods that nines creates"},
		{Name: "volume", Default: "", About: "Kubernetes: the size of each pod's persistent volume, such as 1Gi. Without a volume, faults that replace pods are n/a"},
	}
}

// Pods returns the Kubernetes workload that runs the system with the given effective settings.
func (s *System) Pods(set map[string]string, w *host.World) (what kubernetes.Workload, err error) {
	if !s.RunsInPods() {
		return what, errors.New(s.Name + " cannot run in pods")
	}
	return s.driver.pods(s, set, w)
}

// NoPods returns an error if set contains settings that apply only on Kubernetes.
func NoPods(set map[string]string) error {
	var given []string
	if Lodged(set) {
		given = append(given, selector)
	}
	for _, s := range podSettings() {
		if set[s.Name] != "" {
			given = append(given, s.Name)
		}
	}
	if given != nil {
		return errors.New(strings.Join(given, ", ") + ": valid only with host: kubernetes")
	}
	return nil
}
