package assembly

import (
	"maps"
	"reflect"
	"strings"
	"testing"

	"nines/bench/scenario"
	"nines/internal/redact"
)

const keyedRequests = `write: {put: "/kv/{{.Key}}", body: "{{.Value}}"}, read: "/kv/{{.Key}}"`

func parseWithApplication(application, others string, sets ...scenario.Set) (*scenario.Scenario, error) {
	if !strings.Contains(others, "systems:") {
		others += "\nsystems: [redis]"
	}
	return scenario.Parse("/srv/shop/s.yaml", []byte("application: {"+application+"}\n"+others), strictCatalog(), sets...)
}

func TestLoadFollowsTheRequestsOfTheApplication(t *testing.T) {
	for requests, want := range map[string]struct {
		keyed bool
		reads float64
	}{
		keyedRequests:                            {true, 0.5},
		"health: /health":                        {false, 1},
		"write: {post: /orders}":                 {false, 0},
		"write: {post: /orders}, read: /orders":  {false, 0.5},
		`write: {put: "/{{.Key}}"}, read: /last`: {false, 0.5},
	} {
		for _, others := range []string{"", "probes: {once: off}", "matrix: {application.instances: [1, 2]}"} {
			s, err := parseWithApplication("command: ./shop, "+requests, others)
			if err != nil {
				t.Fatalf("%s: %v", requests, err)
			}
			text, _ := s.YAML()
			recalled, err := scenario.Recall("/results/scenario.yaml", text, CatalogOfAnyMachine())
			if err != nil {
				t.Fatalf("%v in\n%s", err, text)
			}
			for _, c := range []*scenario.Scenario{s.Cells()[0].Scenario, recalled.Cells()[0].Scenario} {
				a, w := c.Application, c.Workload
				if a.Requests.Keyed != want.keyed || w.Preload != want.keyed || w.Reads != want.reads || a.Dir != "/srv/shop" ||
					c.Load.Rate != 50 || c.Probes.Once == strings.Contains(others, "off") {
					t.Errorf("%s; %s: got %+v, %+v, %+v", requests, others, a, w, c.Probes)
				}
			}
			if !reflect.DeepEqual(s.Application, recalled.Application) {
				t.Errorf("recalled %+v, want %+v", recalled.Application, s.Application)
			}
		}
	}
}

func TestSettingsOfTheApplicationVary(t *testing.T) {
	s, err := parseWithApplication("command: ./shop, env: {API_TOKEN: hunter2hunter2}, args: [--password, sesame99], "+keyedRequests,
		`matrix: {application.env.DB: ["{{.Database.URL}}", "{{.Database.DSN}}"]}`, scenario.Set{Path: "application.instances", Value: "2"})
	if err != nil {
		t.Fatal(err)
	}
	f := OutlineOf(List(s)[1]).Facts
	want := map[string]string{
		"command": "./shop", "instances": "2", "args": "--password " + redact.Mask, "env.API_TOKEN": redact.Mask, "env.DB": "{{.Database.DSN}}",
	}
	if !maps.Equal(f.Application.Settings, want) || f.Route == "" || len(f.Application.Instances) != 2 || len(f.Nodes) != 3 {
		t.Errorf("got %+v on the route %q to %v", f.Application, f.Route, f.Nodes)
	}
}

func TestBadApplicationIsRefused(t *testing.T) {
	const valid = "command: ./shop, " + keyedRequests
	for _, c := range []struct{ application, others, want string }{
		{keyedRequests, "", "s.yaml:1:14: application: command is missing"},
		{"command: ./shop", "", "it has no request"},
		{"command: ./shop, health: health", "", "want a path that begins with /"},
		{valid + ", comand: x", "", "command"},
		{valid + `, env: {A: "{{.Database.Url}}"}`, "", "Url"},
		{valid + `, env: {A: "{{.Host}}"}`, "", `unknown template value "Host"`},
		{valid + ", port: 0", "", "want a whole number"},
		{valid, "matrix: {application.port: [80, x]}", `application: port "x"`},
		{valid, "matrix: {application.dir: [a, b]}", "cannot vary"},
		{valid, "systems: [etcdraft]", "etcdraft is no server that an application can connect to"},
		{valid, "time: virtual", "cannot use virtual time"},
		{valid, "host: ssh\nhosts: [a, b, c]", "only in the sandbox"},
		{valid, "host: endpoints\nnodes: 1\nsystems: [{system: redis, endpoints: 'localhost:1'}]", "only in the sandbox"},
		{valid, "systems: [{system: patroni, pool: 5}]", "pool configures the built-in client"},
		{valid, "workload: {name: ycsb-f}", "only plain reads and writes"},
		{valid, "load: {agents: 1}", "load agents cannot reach an application"},
		{valid, "faults: [{at: 1s, for: 1s, fault: crash(app2)}]", "the application has 1 instance"},
		{"command: ./shop, health: /", "workload: {reads: 0.5}", "only one request"},
	} {
		if _, err := parseWithApplication(c.application, c.others); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s; %s: got %v, want %q", c.application, c.others, err, c.want)
		}
	}
	_, err := scenario.Parse("s.yaml", []byte("{systems: redis, faults: [{at: 1s, for: 1s, fault: pause(app)}]}"), strictCatalog())
	if err == nil || !strings.Contains(err.Error(), "the scenario has none") {
		t.Errorf("a fault without an application: %v", err)
	}
}
