package etcd

import (
	"maps"
	"regexp"
	"strconv"
	"strings"

	"nines/adapters/host"
	"nines/adapters/host/kube"
	"nines/adapters/host/kubernetes"
)

// Official is the prefix of the official etcd images. The version follows it.
const Official = "quay.io/coreos/etcd:"

// Theirs selects the existing etcd pods with the given labels. They are crashed with SIGQUIT, on which a
// Go binary exits immediately.
func Theirs(labels map[string]string) *kubernetes.Theirs {
	return &kubernetes.Theirs{Labels: labels, Program: "etcd", Abort: "QUIT"}
}

// healthPort serves only /health and /metrics, because the kubelet's probe cannot present a certificate.
const healthPort = 2381

// Pods returns the Kubernetes workload for the nodes. The caller adds the images and the secret.
func (c Config) Pods(w *host.World) kubernetes.Workload {
	port, _ := strconv.Atoi(ClientPort)
	what := kubernetes.Workload{Port: port, Ready: "/health", ReadyPort: healthPort, Env: w.Override("etcd").Env}
	what.Credentials = func(secret string, hosts []string) map[string]string {
		var all []host.Place
		for _, h := range hosts {
			all = append(all, host.Place{Client: h, Peer: h})
		}
		return Config{Secret: secret}.credentials(all)
	}
	what.Args = func(hosts []string) []string {
		var members []string
		for _, h := range hosts {
			members = append(members, h+"=https://"+h+":"+PeerPort)
		}
		args := append([]string{
			"etcd", "--name", "$(HOST)", "--data-dir", "etcd",
			"--listen-client-urls", "https://0.0.0.0:" + ClientPort, "--advertise-client-urls", "https://$(HOST):" + ClientPort,
			"--listen-peer-urls", "https://0.0.0.0:" + PeerPort, "--initial-advertise-peer-urls", "https://$(HOST):" + PeerPort,
			"--listen-metrics-urls", "http://0.0.0.0:" + strconv.Itoa(healthPort),
			"--initial-cluster", strings.Join(members, ","), "--initial-cluster-state", "new",
		}, tlsArgs(kubernetes.SecretDir)...)
		for _, arg := range append(c.commonArgs(w), w.Override("etcd").Args...) {
			args = append(args, kube.Literal(arg))
		}
		return args
	}
	return what
}

var imageVersion = regexp.MustCompile(`:v?(3\.\d+)[^/:]*(@.*)?$`)

// UseImage makes a workload run an image, whose tag should name the release.
func UseImage(what *kubernetes.Workload, image string) {
	version := ""
	if m := imageVersion.FindStringSubmatch(image); m != nil {
		version = "v" + m[1] + "."
	}
	env := map[string]string{skipPeerAddress(version): "true"}
	maps.Copy(env, what.Env)
	what.Image, what.Env = image, env
}
