// Package kubetarget fixes the Kubernetes cluster, namespace and user of a run, so that nothing that
// happens to the user's kubeconfig afterwards can send a fault elsewhere.
//
// [Pin] writes the selected context to a private kubeconfig, which trials and the user's commands
// read through [Target.Env]. Tokens and keys stay in the memory of the nines process. The private
// kubeconfig names nines itself as credential plugin ([Main]), which fetches them over a Unix socket.
// The user's own plugin therefore always runs in the process that has the terminal.
package kubetarget

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"nines/adapters/host/kube"
	"nines/results"
)

// A Target is a pinned cluster and namespace. It must be closed.
type Target struct {
	// AcceptDataLoss is the user's consent to faults that destroy the data of the target's pods.
	AcceptDataLoss bool

	record     results.KubernetesTarget
	identified bool // record.NamespaceUID is final
	dir        string
	context    string // the context's name in the private kubeconfig
	broker     *broker
	pods       map[string]int // the number of pods that each selector matched at first
}

// Files in a Target's directory.
const (
	configFile = "config"
	socketFile = "socket"
)

// Environment variables through which a trial learns its target.
const (
	configVar    = "NINES_PINNED_KUBECONFIG"
	dataLossVar  = "NINES_PINNED_ACCEPT_DATA_LOSS"
	ContextVar   = "NINES_CONTEXT"
	NamespaceVar = "NINES_NAMESPACE"
)

// Pin makes a Target from a loaded configuration, and sends no request. A credential plugin writes its
// prompts to prompts, and reads from terminal unless that is nil.
func Pin(c *kube.Config, terminal io.Reader, prompts io.Writer) (*Target, error) {
	record, ca, err := describe(c)
	if err != nil {
		return nil, err
	}
	t := &Target{record: record, context: c.Context, pods: make(map[string]int)}
	if t.context == "" {
		t.context = "in-cluster"
	}
	if t.dir, err = privateDir(); err != nil {
		return nil, fmt.Errorf("pin the Kubernetes cluster: %w", err)
	}
	err = t.write(c, ca)
	if err == nil {
		t.broker, err = listen(filepath.Join(t.dir, socketFile), source{c.REST, terminal, prompts})
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("pin the Kubernetes cluster: %w", err), os.RemoveAll(t.dir))
	}
	return t, nil
}

// privateDir makes a directory whose path leaves room for a socket's name.
func privateDir() (string, error) {
	const longest = 70 // a socket's path has at most 103 bytes on macOS
	parent, err := filepath.Abs(os.TempDir())
	if err != nil || len(parent) > longest {
		parent = "/tmp"
	}
	return os.MkdirTemp(parent, "nines-kube-")
}

// write writes the private kubeconfig. The context keeps its name, so that a command that names it gets
// the pinned cluster too. The cluster and user entries get a new name, so that they do not shadow
// entries in the user's kubeconfig.
func (t *Target) write(c *kube.Config, ca []byte) error {
	const name = "pinned-by-nines"
	cluster := c.Cluster.DeepCopy()
	cluster.CertificateAuthority, cluster.CertificateAuthorityData, cluster.Extensions = "", ca, nil
	user := &clientcmdapi.AuthInfo{
		Impersonate: c.User.Impersonate, ImpersonateUID: c.User.ImpersonateUID,
		ImpersonateGroups: c.User.ImpersonateGroups, ImpersonateUserExtra: c.User.ImpersonateUserExtra,
	}
	switch {
	case brokered(c.REST):
		self, err := os.Executable()
		if err != nil {
			return err
		}
		user.Exec = &clientcmdapi.ExecConfig{
			APIVersion: credentialVersion, InteractiveMode: clientcmdapi.NeverExecInteractiveMode,
			Command: self, Args: []string{helperCommand, filepath.Join(t.dir, socketFile), c.Context, t.record.Server},
			Env: []clientcmdapi.ExecEnvVar{{Name: clientcmd.RecommendedConfigPathEnvVar, Value: pathList(c.Files...)}},
		}
	case rest.IsConfigTransportTLS(*c.REST): // client-go sends credentials only over TLS
		user = c.User
	}
	return clientcmd.WriteToFile(clientcmdapi.Config{
		CurrentContext: t.context,
		Contexts:       map[string]*clientcmdapi.Context{t.context: {Cluster: name, AuthInfo: name, Namespace: c.Namespace}},
		Clusters:       map[string]*clientcmdapi.Cluster{name: cluster},
		AuthInfos:      map[string]*clientcmdapi.AuthInfo{name: user},
	}, filepath.Join(t.dir, configFile))
}

func pathList(paths ...string) string { return strings.Join(paths, string(filepath.ListSeparator)) }

// Record returns what the manifest keeps of the target. It is nil for a nil Target.
func (t *Target) Record() *results.KubernetesTarget {
	if t == nil {
		return nil
	}
	record := t.record
	return &record
}

// ExpectPods records the number of pods that a selector matches. It returns an error if there were more
// at the first call, because further faults could then destroy the rest.
func (t *Target) ExpectPods(selector string, pods int) error {
	first, known := t.pods[selector]
	switch {
	case !known:
		t.pods[selector] = pods
	case pods < first:
		return fmt.Errorf("only %d of the %d pods with %s are left: no further fault is injected", pods, first, selector)
	}
	return nil
}

// Selection returns the path of the private kubeconfig, with the target's context and namespace.
func (t *Target) Selection() kube.Selection {
	return kube.Selection{File: filepath.Join(t.dir, configFile), Context: t.context, Namespace: t.record.Namespace}
}

// Pinned is what a trial needs to know of a [Target].
type Pinned struct {
	kube.Selection
	AcceptDataLoss bool
}

// Pinned returns what [Inherited] returns in the target's trials.
func (t *Target) Pinned() Pinned { return Pinned{t.Selection(), t.AcceptDataLoss} }

// Env returns the variables that direct a trial, and kubectl in its commands, to the target. The user's
// files follow the private one, so a command can still name another context explicitly.
func (t *Target) Env() ([]string, error) {
	s := t.Selection()
	if _, err := os.Stat(s.File); err != nil { // kubectl would skip it silently
		return nil, fmt.Errorf("the kubeconfig that pins the cluster was removed: %w", err)
	}
	return []string{
		clientcmd.RecommendedConfigPathEnvVar + "=" + pathList(append([]string{s.File}, t.record.Kubeconfig...)...),
		configVar + "=" + s.File, ContextVar + "=" + s.Context, NamespaceVar + "=" + s.Namespace,
		dataLossVar + "=" + strconv.FormatBool(t.AcceptDataLoss),
	}, nil
}

// Inherited returns the parent's [Target.Pinned] in a process that was started with [Target.Env]. In
// any other process, the result's File is empty.
func Inherited(getenv func(string) string) Pinned {
	return Pinned{kube.Selection{File: getenv(configVar), Context: getenv(ContextVar), Namespace: getenv(NamespaceVar)}, getenv(dataLossVar) == "true"}
}

// RemoveIfOrphaned removes the inherited kubeconfig if the process that pinned it was killed.
func RemoveIfOrphaned(getenv func(string) string) {
	s := Inherited(getenv)
	if s.File == "" {
		return
	}
	dir := filepath.Dir(s.File)
	socket := filepath.Join(dir, socketFile)
	if conn, err := net.Dial("unix", socket); err == nil {
		conn.Close()
	} else if os.Remove(socket) == nil {
		_ = os.Remove(s.File) // best effort: the parent is gone, so errors cannot be reported
		_ = os.Remove(dir)
	}
}

// ShowPrompts sends later prompts of the credential plugin to w.
func (t *Target) ShowPrompts(w io.Writer) {
	t.broker.mu.Lock()
	defer t.broker.mu.Unlock()
	t.broker.source.prompts = w
}

// Close removes the private kubeconfig. It does nothing for a nil Target.
func (t *Target) Close() {
	if t != nil {
		t.broker.close()
		_ = os.RemoveAll(t.dir) // best effort: the files are in the temporary directory
	}
}
