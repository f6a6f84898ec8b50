package mysqlclient

import (
	"strings"
	"testing"
)

func TestDetectShards(t *testing.T) {
	for _, c := range []struct{ version, shards, want string }{
		{"8.0.36", "", ""},
		{"10.11.7-MariaDB-log", "", ""},
		{"8.0.11-TiDB-v8.5.1", "3", "TiDB"},
		{"8.0.11-TiDB-v8.5.1", "1", ""},
		{"8.0.30-Vitess", "shop/0\nusers/-", ""},
		{"8.0.30-Vitess", "shop/0\nusers/-80\nusers/80-", "users"},
	} {
		answers := map[string]string{
			"select version()": c.version, "show vitess_shards": c.shards,
			"select count(*) from information_schema.tikv_store_status": c.shards,
		}
		why, err := detectShards(func(statement string) (string, error) {
			if answers[statement] == "" {
				t.Errorf("%s was sent %q", c.version, statement)
			}
			return answers[statement], nil
		})
		if err != nil || (why == "") != (c.want == "") || !strings.Contains(why, c.want) {
			t.Errorf("%s with %q: %q (%v), want %q in it", c.version, c.shards, why, err, c.want)
		}
	}
}
