package etcd

import (
	"strconv"
	"strings"

	"nines/adapters/host"
	"nines/adapters/host/kubernetes"
	"nines/internal/kube"
)

// Official is the prefix of the official etcd images. The version follows it.
const Official = "quay.io/coreos/etcd:"

// Theirs selects the existing etcd pods with the given labels. They are crashed with SIGQUIT, on which a
// Go binary exits immediately.
func Theirs(labels map[string]string) *kubernetes.Theirs {
	return &kubernetes.Theirs{Labels: labels, Program: "etcd", Abort: "QUIT"}
}

// Pods returns the Kubernetes workload for the nodes. The caller adds the images.
func (c Config) Pods(w *host.World) kubernetes.Workload {
	port, _ := strconv.Atoi(ClientPort)
	return kubernetes.Workload{Port: port, Ready: "/health", Env: w.Override("etcd").Env, Args: func(hosts []string) []string {
		var members []string
		for _, h := range hosts {
			members = append(members, h+"=http://"+h+":"+PeerPort)
		}
		args := []string{
			"etcd", "--name", "$(HOST)", "--data-dir", "etcd",
			"--listen-client-urls", "http://0.0.0.0:" + ClientPort, "--advertise-client-urls", "http://$(HOST):" + ClientPort,
			"--listen-peer-urls", "http://0.0.0.0:" + PeerPort, "--initial-advertise-peer-urls", "http://$(HOST):" + PeerPort,
			"--initial-cluster", strings.Join(members, ","), "--initial-cluster-state", "new",
		}
		for _, arg := range append(c.commonArgs(w), w.Override("etcd").Args...) {
			args = append(args, kube.Literal(arg))
		}
		return args
	}}
}
