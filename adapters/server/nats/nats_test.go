package nats_test

import (
	"fmt"
	"strings"
	"testing"

	"nines/adapters/host"
	"nines/adapters/server/nats"
	"nines/testbed/support/golden"
)

func TestParse(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		sync, reads string
		valid       bool
	}{
		{"default", "any", true},
		{"always", "leader", true},
		{"", "any", false},
		{"2m", "any", false},
		{"always", "follower", false},
	} {
		_, err := nats.Parse(map[string]string{"sync": c.sync, "reads": c.reads})
		name := fmt.Sprintf("sync %q, reads %q", c.sync, c.reads)
		if !c.valid {
			messages.Error(t, name, err)
		} else if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Every server has routes to the others, and a single server has no cluster section.
func TestProcesses(t *testing.T) {
	places := []host.Place{{Name: "a", Client: "10.0.0.1", Peer: "10.0.0.1"}, {Name: "b", Client: "10.0.0.2", Peer: "10.0.0.2"}}
	file := nats.Config{Binary: "nats-server", Sync: nats.Always}.Processes(1, places, nil)[0].Files["nats.conf"]
	for _, want := range []string{`"server_name": "b"`, `"listen": "10.0.0.2:4222"`, `"nats-route://10.0.0.1:6222"`, `"sync_interval": "always"`} {
		if !strings.Contains(file, want) {
			t.Errorf("no %s in\n%s", want, file)
		}
	}
	if strings.Contains(file, "nats-route://10.0.0.2") {
		t.Errorf("it knows itself:\n%s", file)
	}
	alone := nats.Config{Sync: nats.Default}.Processes(0, places[:1], nil)[0].Files["nats.conf"]
	if strings.Contains(alone, "cluster") || strings.Contains(alone, "sync_interval") {
		t.Errorf("alone, with defaults:\n%s", alone)
	}
}
