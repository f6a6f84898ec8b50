package redis

import (
	"testing"

	"nines/adapters/host"
)

// A replica has caught up only if every Sentinel names the same master, and could promote the replica.
func TestSentinelViews(t *testing.T) {
	all := []host.Place{{Name: "n1", Client: "10.0.0.1"}, {Name: "n2", Client: "10.0.0.2"}, {Name: "n3", Client: "10.0.0.3"}}
	view := func(node int) sentinelView {
		return sentinelView{
			node:      all[node],
			master:    instance{"ip": "10.0.0.1", "port": "6379", "flags": "master"},
			replicas:  []instance{{"ip": "10.0.0.2", "port": "6379", "flags": "slave", "master-link-status": "ok"}},
			sentinels: []instance{{"ip": "10.0.0.2", "port": "26379", "flags": "sentinel"}},
		}
	}
	for name, change := range map[string]func(*sentinelView){
		"healthy":               func(*sentinelView) {},
		"another master":        func(v *sentinelView) { v.master["ip"] = "10.0.0.3" },
		"master down":           func(v *sentinelView) { v.master["flags"] = "s_down,master" },
		"failover":              func(v *sentinelView) { v.master["flags"] = "master,failover_in_progress" },
		"replica unknown":       func(v *sentinelView) { v.replicas = nil },
		"replica disconnected":  func(v *sentinelView) { v.replicas[0]["flags"] = "slave,disconnected" },
		"replica without link":  func(v *sentinelView) { v.replicas[0]["master-link-status"] = "err" },
		"Sentinel disconnected": func(v *sentinelView) { v.sentinels[0]["flags"] = "sentinel,disconnected" },
	} {
		changed := view(2)
		change(&changed)
		current, err := agreedMaster([]sentinelView{view(0), changed}, all)
		if err == nil {
			err = changed.checkConnected(all[1], current)
		}
		if (err == nil) != (name == "healthy") {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
