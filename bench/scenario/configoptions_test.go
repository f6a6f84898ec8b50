package scenario

import (
	"maps"
	"testing"
)

func TestConfigOptions(t *testing.T) {
	for text, want := range map[string]map[string]string{
		"{bootstrap: {dcs: {ttl: 20, tags: [a, b]}}, password: hunter2}": {"config.ttl": "20", "config.tags": "a b", "config.password": "REDACTED"},
		"# comment\nsave 60 1\nsave 9 2\nrequirepass hunter2\n":          {"config.save": "60 1 9 2", "config.requirepass": "REDACTED"},
		"[mysqld]\nsync_binlog = 0 # faster\nskip-name-resolve\n":        {"config.sync_binlog": "0", "config.skip-name-resolve": "on"},
		"": {},
	} {
		if got := (System{Overrides: map[string]Override{"": {Config: text}}}).ConfigOptions(); !maps.Equal(got, want) {
			t.Errorf("%q has the options %q, want %q", text, got, want)
		}
	}
}
