package pgpool_test

import (
	"fmt"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/internal/pgpool"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// The node's address overrides its connection string, which overrides the environment.
func TestPrecedence(t *testing.T) {
	env := map[string]string{"PGUSER": "other", "PGDATABASE": "shop", "PGPASSWORD": "secret"}
	cfg, err := pgpool.Config(host.Place{Client: "127.0.0.1", ConnString: "host=a,b user=app"}, func(name string) string { return env[name] })
	if err != nil {
		t.Fatal(err)
	}
	if c := cfg; c.Host != "127.0.0.1" || c.Port != 5432 || c.User != "app" || c.Database != "shop" || c.Password != "secret" {
		t.Errorf("%s@%s:%d/%s", c.User, c.Host, c.Port, c.Database)
	}
}

// Each node gets its own entry of hostaddr, and keeps its host for the certificate.
func TestHostaddrLists(t *testing.T) {
	for _, c := range []struct{ endpoints, variable, want string }{
		{"postgresql://a:1,b:2/d?hostaddr=127.0.0.2,127.0.0.3", "", "a=127.0.0.2:1 b=127.0.0.3:2"},
		{"host=db,db hostaddr=127.0.0.2,::1", "127.0.0.4,127.0.0.5", "db=127.0.0.2:5432 db=::1:5432"},
		{"hostaddr=127.0.0.2,127.0.0.3 port=1,2", "", "127.0.0.2=127.0.0.2:1 127.0.0.3=127.0.0.3:2"},
		{"a:1,b", "127.0.0.2,127.0.0.3", "a=127.0.0.2:1 b=127.0.0.3:5432"},
		{"127.0.0.2:1,127.0.0.3:2", "127.0.0.4", "127.0.0.2=127.0.0.2:1 127.0.0.3=127.0.0.3:2"},
	} {
		site, err := endpoints.Parse(c.endpoints)
		if err != nil {
			t.Fatal(err)
		}
		get := pgpool.WithEndpoints(func(name string) string { return map[string]string{"PGHOSTADDR": c.variable}[name] }, c.endpoints)
		var got []string
		for _, at := range site.Places() {
			cfg, err := pgpool.Config(at, get)
			if err != nil {
				t.Fatal(err)
			}
			addresses, err := cfg.LookupFunc(t.Context(), cfg.Host)
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, fmt.Sprintf("%s=%s:%d", cfg.Host, addresses[0], cfg.Port))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s with PGHOSTADDR=%s: %s, want %s", c.endpoints, c.variable, got, c.want)
		}
	}
}
