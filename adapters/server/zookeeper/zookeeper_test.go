package zookeeper_test

import (
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/server/zookeeper"
	"nines/testbed/support/golden"
)

func TestParse(t *testing.T) {
	messages := golden.Open(t)
	for change, valid := range map[string]bool{
		"":                     true,
		"reads=sync":           true,
		"reads=quorum":         false,
		"tick=2":               false,
		"tick=500ms":           true,
		"tick=100ms":           false,
		"session=1s":           false,
		"sync-limit=0":         false,
		"sync-limit=2":         true,
		"tick=1s session=2s":   true,
		"tick=1s session=21s":  false,
		"tick=-2s session=10s": false,
	} {
		settings := map[string]string{"tick": "2s", "sync-limit": "5", "session": "10s", "reads": "local"}
		for s := range strings.FieldsSeq(change) {
			name, value, _ := strings.Cut(s, "=")
			settings[name] = value
		}
		_, err := zookeeper.Parse(settings)
		if !valid {
			messages.Error(t, change, err)
		} else if err != nil {
			t.Errorf("%s: %v", change, err)
		}
	}
}

// Every server knows all members and its own ID.
func TestProcesses(t *testing.T) {
	places := []host.Place{{Name: "a", Client: "10.0.0.1", Peer: "10.0.0.1"}, {Name: "b", Client: "10.0.0.2", Peer: "10.0.0.2"}}
	files := zookeeper.Config{Tick: 2 * time.Second, SyncLimit: 5}.Processes(1, places, nil)[0].Files
	if files["myid"] != "2" {
		t.Errorf("it is %s", files["myid"])
	}
	for _, want := range []string{"tickTime=2000\n", "clientPortAddress=10.0.0.2\nclientPort=2181\n", "server.1=10.0.0.1:2888:3888\n", "server.2=10.0.0.2:2888:3888\n"} {
		if !strings.Contains(files["zoo.cfg"], want) {
			t.Errorf("no %s in\n%s", want, files["zoo.cfg"])
		}
	}
	if alone := (zookeeper.Config{}).Processes(0, places[:1], nil)[0].Files["zoo.cfg"]; strings.Contains(alone, "server.") {
		t.Errorf("alone:\n%s", alone)
	}
}
