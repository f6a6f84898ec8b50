package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// machine is PID 1 of a worker machine. Its standard input is closed once its network is connected.
func machine(args []string) error {
	state, bin, logs, n := args[0], args[1], args[2], args[3]
	m := &host{state: state, bin: bin, logs: logs, n: n, name: "machine-" + n}
	if _, err := io.Copy(io.Discard, os.Stdin); err != nil {
		return err
	}
	for _, step := range []func() error{m.mounts, m.network, m.cgroups, m.settings} {
		if err := step(); err != nil {
			return err
		}
	}
	if err := m.start("containerd-"+n, exec.Command("containerd", "--config", "/run/containerd.toml")); err != nil {
		return err
	}
	images, err := filepath.Glob(m.path("*.tar"))
	if err != nil {
		return err
	}
	for _, image := range images {
		if err := m.await("response from containerd", func() error { return run("ctr", "-n", "k8s.io", "images", "import", image) }); err != nil {
			return err
		}
	}
	if err := m.start("kubelet-"+n, m.command("kubelet", "--config=/run/kubelet.yaml", "--kubeconfig="+m.path("kubeconfig"),
		"--hostname-override="+m.name, "--node-ip=10.99.0.1"+n)); err != nil {
		return err
	}
	if err := m.start("kube-proxy-"+n, m.command("kube-proxy", "--kubeconfig="+m.path("kubeconfig"), "--hostname-override="+m.name,
		"--masquerade-all", // replies between pods of one machine would otherwise bypass the NAT on its bridge
		"--conntrack-max-per-core=0", "--conntrack-tcp-timeout-established=0", "--conntrack-tcp-timeout-close-wait=0", "--oom-score-adj=0")); err != nil {
		return err
	}
	for { // reap orphans
		if _, err := syscall.Wait4(-1, nil, 0, nil); err != nil && err != syscall.EINTR {
			time.Sleep(time.Second)
		}
	}
}

// A host is a worker machine.
type host struct {
	testbed
	n, name string
}

// fakeSysctls are the sysctls that kubelet would change for the whole system. To prevent that, kubelet
// sees substitute files that already hold the values it wants.
var fakeSysctls = map[string]string{
	"vm/overcommit_memory": "1", "vm/panic_on_oom": "0", "kernel/panic": "10", "kernel/panic_on_oops": "1",
	"kernel/keys/root_maxkeys": "1000000", "kernel/keys/root_maxbytes": "25000000",
}

// mounts gives the machine its own host name, /run, /var/lib and /var/log, and hides the sysctls.
func (m *host) mounts() error {
	if err := syscall.Sethostname([]byte(m.name)); err != nil {
		return err
	}
	if err := isolateMounts(); err != nil {
		return err
	}
	if err := syscall.Mount("tmpfs", "/run", "tmpfs", 0, ""); err != nil {
		return fmt.Errorf("mount /run: %w", err)
	}
	for _, dir := range []string{"/var/lib", "/var/log"} {
		from := m.path(m.name + dir)
		if err := os.MkdirAll(from, 0o755); err != nil {
			return err
		}
		if err := syscall.Mount(from, dir, "", syscall.MS_BIND, ""); err != nil {
			return fmt.Errorf("mount %s: %w", dir, err)
		}
	}
	for name, value := range fakeSysctls {
		file, on := filepath.Join("/run", filepath.Base(name)), filepath.Join("/proc/sys", name)
		if err := os.WriteFile(file, []byte(value+"\n"), 0o644); err != nil {
			return err
		}
		if err := syscall.Mount(file, on, "", syscall.MS_BIND, ""); err != nil {
			return fmt.Errorf("mount %s: %w", on, err)
		}
	}
	return syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_SHARED, "") // kubelet requires shared mounts
}

func (m *host) network() error {
	lines := []string{
		"ip link set lo up",
		"ip address add 10.99.0.1" + m.n + "/24 dev eth0",
		"ip link set eth0 up",
		"ip route add default via " + plane, // the control plane has no route to the outside
	}
	for i := range machines {
		if other := fmt.Sprint(i + 1); other != m.n {
			lines = append(lines, "ip route add 10.244."+other+".0/24 via 10.99.0.1"+other)
		}
	}
	for _, line := range lines {
		words := strings.Fields(line)
		if err := run(words[0], words[1:]...); err != nil {
			return err
		}
	}
	return os.WriteFile("/proc/sys/net/ipv4/ip_forward", []byte("1"), 0o644)
}

// cgroup returns the parent cgroup of the machine's pods.
func (m *host) cgroup() string { return filepath.Base(m.state) + "-" + m.n }

func (m *host) cgroups() error {
	tops, err := filepath.Glob("/sys/fs/cgroup/*")
	for _, top := range tops {
		if _, missing := os.Stat(filepath.Join(top, "cgroup.procs")); missing != nil {
			continue
		}
		if err := os.Mkdir(filepath.Join(top, m.cgroup()), 0o755); err != nil {
			return err
		}
	}
	return err
}

func (m *host) settings() error {
	for name, text := range map[string]string{
		"/run/containerd.toml": `version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "` + busyboxImage + `"
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
    conf_dir = "/run/cni"
`,
		"/run/cni/10-bridge.conflist": `{"cniVersion": "0.4.0", "name": "pods", "plugins": [{
  "type": "bridge", "bridge": "pods", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "ranges": [[{"subnet": "10.244.` + m.n + `.0/24"}]]}}]}
`,
		"/run/kubelet.yaml": `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: false}, webhook: {enabled: false}, x509: {clientCAFile: ` + m.path("ca.crt") + `}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
cgroupDriver: cgroupfs
cgroupRoot: /` + m.cgroup() + `
failCgroupV1: false
failSwapOn: false
oomScoreAdj: 0
clusterDNS: [` + plane + `]
clusterDomain: cluster.local
resolvConf: ""
evictionHard: {memory.available: 0%, nodefs.available: 0%, nodefs.inodesFree: 0%, imagefs.available: 0%}
imageGCHighThresholdPercent: 100
`,
	} {
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}
