package chaos

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"nines/bench"
)

// fronted is a cluster with two instances of an application. It records the links that faults affect.
type fronted struct {
	*fake
	hurt map[string]bool
}

func (*fronted) Instances() []string { return InstanceNames(2) }

func (f *fronted) HurtLink(from, to string, lf LinkFault) (func() LinkHarm, error) {
	f.hurt[from+">"+to] = true
	return f.fake.HurtLink(from, to, lf)
}

func TestFaultsOfTheApplication(t *testing.T) {
	for text, want := range map[string]struct{ instances, links, nodes string }{
		"crash(app1)":                   {instances: "app1"},
		"stop(app2)":                    {instances: "app2"},
		"pause(app)":                    {instances: "app1 app2"},
		"partition(app2 | leader)":      {instances: "app2", links: "app2>n1 n1>app2"},
		"partition(app1 | rest)":        {instances: "app1", links: "app1>n1 app1>n2 n1>app1 n2>app1"},
		"delay(app -> follower, 50ms)":  {instances: "app1 app2", links: "app1>n2 app2>n2"},
		"crash(app1) + crash(follower)": {instances: "app1", nodes: "n2"},
		"crash(all)":                    {nodes: "n1 n2"},
		"isolate(leader)":               {nodes: "n1", links: "n1>n2 n2>n1"},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := &fronted{newFake(2), make(map[string]bool)}
			f.up["app1"], f.up["app2"] = true, true
			fault, err := Parse(text)
			if err != nil || fault.String() != text {
				t.Fatalf("%s is parsed as %v: %v", text, fault, err)
			}
			list, err := Run(t.Context(), Config{Cluster: f, Base: f.base, Steps: []Step{{At: s, For: s, Fault: fault}}, Duration: 5 * s})
			if err != nil {
				t.Fatal(err)
			}
			v, part := list[0], list[0].Parts[0]
			links := slices.Sorted(maps.Keys(f.hurt))
			if strings.Join(part.Instances, " ") != want.instances || strings.Join(links, " ") != want.links || strings.Join(v.Nodes, " ") != want.nodes {
				t.Errorf("%s: instances %v, links %v, nodes %v, want %+v", text, part.Instances, links, v.Nodes, want)
			}
			if v.Evidence == "" || v.Error != "" || !f.up["app1"] || !f.up["app2"] {
				t.Errorf("%s: evidence %q, error %q, running %v", text, v.Evidence, v.Error, f.up)
			}
			harmsCluster := v.Down != nil || v.Sides != nil || v.Cuts != nil || v.Targets != nil || part.Nodes != nil || part.Effect != bench.EffectUnharmed
			if harmsCluster != (want.nodes != "") {
				t.Errorf("%s is recorded as %+v", text, v)
			}
		})
	}
}

func TestFaultsThatTheApplicationLacks(t *testing.T) {
	for text, want := range map[string]string{
		"kill(app1)":                "kill does not apply to the application",
		"restart(app)":              "restart does not apply to the application",
		"crash(app, worker)":        "no named processes",
		"partition(app | clients)":  "the clients include the application",
		"crash({app1, app2})":       "cannot be in a list",
		"partition(app | app2)":     "two sides",
		"isolate(app1) + crash(n4)": "there is no node n4",
	} {
		f, err := Parse(text)
		if err == nil {
			err = Check(f, 3)
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}
