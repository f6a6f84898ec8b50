package etcd_test

import (
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/replica"
	"nines/adapters/server/etcd"
	"nines/testbed/support/golden"
	"nines/testbed/support/nodetest"
)

func TestParse(t *testing.T) {
	messages := golden.Open(t)
	for text, valid := range map[string]bool{
		"reads=linearizable": true,
		"reads=serializable heartbeat=50ms election=500ms":  true,
		"reads=linearizable route=hosts":                    true,
		"reads=linearizable route=haproxy":                  false,
		"reads=fast":                                        false,
		"reads=linearizable heartbeat=50":                   false,
		"reads=linearizable election=1500us":                false,
		"reads=linearizable heartbeat=100ms election=400ms": false,
	} {
		settings := map[string]string{"route": "nodes"}
		for s := range strings.FieldsSeq(text) {
			name, value, _ := strings.Cut(s, "=")
			settings[name] = value
		}
		_, err := etcd.Parse(settings)
		if !valid {
			messages.Error(t, text, err)
		} else if err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// Each node knows all members, and uses the scenario's timing unless the settings override it.
func TestProcesses(t *testing.T) {
	places := []host.Place{{Name: "a", Client: "10.0.0.1", Peer: "10.1.0.1"}, {Name: "b", Client: "10.0.0.2:1", Peer: "10.1.0.2:2"}}
	w := &host.World{Timing: replica.Timing{Heartbeat: 100 * time.Millisecond, Election: time.Second}}
	argv := strings.Join(etcd.Config{Binary: "etcd", Election: 2 * time.Second}.Processes(1, places, w)[0].Argv, " ")
	for _, want := range []string{
		"--name b ", "--listen-client-urls http://10.0.0.2:1 ", "--listen-peer-urls http://10.1.0.2:2 ",
		"--initial-cluster a=http://10.1.0.1:2380,b=http://10.1.0.2:2 ", "--heartbeat-interval 100 ", "--election-timeout 2000 ",
	} {
		if !strings.Contains(argv, want) {
			t.Errorf("%s has no %q", argv, want)
		}
	}
}

func TestCertificateWithoutKey(t *testing.T) {
	c := nodetest.NewCertificates(t, "127.0.0.1", "nines")
	env := map[string]string{"ETCDCTL_CACERT": c.CA, "ETCDCTL_CERT": c.Cert}
	_, err := etcd.ParseAccess(func(name string) string { return env[name] }, true)
	golden.Open(t).Error(t, "no key", err)
}
