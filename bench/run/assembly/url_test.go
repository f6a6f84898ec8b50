package assembly

import (
	"strings"
	"testing"

	"nines/bench/scenario"
	"nines/results"
)

func TestURLAsSystem(t *testing.T) {
	s, err := scenario.Parse("s.yaml", []byte(`{systems: ["https://shop.invalid/a/b?c=1,2"], faults: [{at: 1s, for: 1s, fault: 'run("true")'}]}`), Catalog())
	if err != nil {
		t.Fatal(err)
	}
	text, _ := s.YAML()
	if s, err = scenario.Recall("s.yaml", text, Catalog()); err != nil {
		t.Fatal(err)
	}
	x, err := Specify(List(s)[0])
	if err != nil {
		t.Fatal(err)
	}
	if url := x.Settings["endpoints"] + x.Settings["path"]; url != "https://shop.invalid/a/b?c=1,2" || x.Label != "shop.invalid-a-b" {
		t.Errorf("%s has the URL %s", x.Label, url)
	}
	_, writes := x.WriteVolume()
	if x.Host().Name != results.Endpoints || len(x.Nodes) != 1 || !s.Load.None() || s.Probes.Rate != 100 || writes || x.Sources(nil).Final != nil {
		t.Errorf("want one endpoint that gets 100 probes per second and nothing else:\n%s", text)
	}
}

func TestURLMistakes(t *testing.T) {
	const url = "system: 'http://shop.invalid/'"
	for text, want := range map[string]string{
		"[{system: 'http://app:hunter2@shop.invalid/'}]":                  "--credentials",
		"[{system: 'postgres://app:hunter2@db.invalid/shop'}]":            "--endpoints",
		"[{system: 'http://hunter2 /'}]":                                  "invalid URL",
		"[{" + url + ", header: 'X-Tenant: hunter2'}]":                    "@FILE",
		"[{" + url + ", data: x, read-only: true}]":                       "the method is POST",
		"[{" + url + ", status: ok}]":                                     "status code",
		"[{" + url + ", endpoints: other.invalid}]":                       "several instances",
		"[{system: http, endpoints: shop.invalid, path: .other.invalid}]": "slash",
		"[http]":                            "needs an address",
		"[{" + url + "}]\nload: {rate: 10}": "only probes",
		"[{" + url + "}]\nload: {arrivals: closed, sessions: 1}":                     "only probes",
		"[{" + url + "}]\ntime: virtual":                                             "virtual time",
		"[{" + url + "}]\nfaults: [{at: 1s, for: 1s, fault: crash(n1)}]":             "does not support",
		"[{" + url + "}]\nfaults: [{at: 1s, for: 1s, fault: 'run(\"x {leader}\")'}]": "no leader",
	} {
		_, err := scenario.Parse("s.yaml", []byte("systems: "+text), Catalog())
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v, want %q without the secret", text, err, want)
		}
	}
}
