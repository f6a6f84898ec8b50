package pgpool_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server/pgpool"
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

// What an endpoint leaves open comes from the service or the environment. Each node gets its own entry of a list, and
// keeps its host for the certificate.
func TestServerOfEachEndpoint(t *testing.T) {
	inEmptyHome(t)
	if err := os.WriteFile(".pg_service.conf", []byte("[port]\nport=7\n[address]\nhostaddr=127.0.0.7\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ endpoints, variables, want string }{
		{"postgresql://a:1,b:2/d?hostaddr=127.0.0.2,127.0.0.3", "", "a=127.0.0.2:1 b=127.0.0.3:2"},
		{"host=db,db hostaddr=127.0.0.2,::1", "PGHOSTADDR=127.0.0.4,127.0.0.5", "db=127.0.0.2:5432 db=::1:5432"},
		{"hostaddr=127.0.0.2,127.0.0.3 port=1,2", "", "127.0.0.2=127.0.0.2:1 127.0.0.3=127.0.0.3:2"},
		{"a:1,b", "PGHOSTADDR=127.0.0.2,127.0.0.3", "a=127.0.0.2:1 b=127.0.0.3:5432"},
		{"127.0.0.2:1,127.0.0.3:2", "PGHOSTADDR=127.0.0.4", "want one for each endpoint, or unset it"},
		{"a", "PGSERVICE=address", "a=127.0.0.7:5432"},

		{"127.0.0.2,127.0.0.3:1", "PGPORT=5", "127.0.0.2=127.0.0.2:5 127.0.0.3=127.0.0.3:1"},
		{"127.0.0.2,127.0.0.3", "PGPORT=5,6", "127.0.0.2=127.0.0.2:5 127.0.0.3=127.0.0.3:6"},
		{"127.0.0.2", "PGPORT=5,6", "want one, or one for each endpoint"},
		{"127.0.0.2", "PGPORT=x", "invalid port"},
		{"127.0.0.2", "PGPORT=5 PGSERVICE=port", "127.0.0.2=127.0.0.2:7"},
		{"postgresql://127.0.0.2", "PGPORT=5", "127.0.0.2=127.0.0.2:5"},
		{"postgresql://app@[::1]/d", "PGPORT=5", "::1=::1:5"},
		{"postgresql://app@127.0.0.2:5432/d", "PGPORT=5 PGSERVICE=port", "127.0.0.2=127.0.0.2:5432"},
		{"postgresql://app@127.0.0.2,127.0.0.3:1/d", "PGPORT=5", "127.0.0.2=127.0.0.2:5432 127.0.0.3=127.0.0.3:1"},
		{"host=127.0.0.2 user=app", "PGSERVICE=port", "127.0.0.2=127.0.0.2:7"},
	} {
		for _, exported := range []bool{false, true} { // a credentials file is not exported
			t.Run(fmt.Sprint(c.endpoints, " ", c.variables, " ", exported), func(t *testing.T) {
				env := make(map[string]string)
				for pair := range strings.FieldsSeq(c.variables) {
					name, value, _ := strings.Cut(pair, "=")
					if env[name] = value; exported {
						t.Setenv(name, value)
					}
				}
				if got, err := servers(t, c.endpoints, env); got != c.want && !strings.Contains(fmt.Sprint(err), c.want) {
					t.Errorf("%s (%v), want %s", got, err, c.want)
				}
			})
		}
	}
	if got, err := servers(t, "dbname=shop", map[string]string{"PGHOST": "127.0.0.2"}); err == nil {
		t.Errorf("PGHOST in a credentials file is ignored, for %s", got)
	}
}

// servers returns HOST=ADDRESS:PORT for each endpoint.
func servers(t *testing.T, list string, env map[string]string) (string, error) {
	site, err := endpoints.Parse(list)
	if err != nil {
		return "", err
	}
	var all []string
	for _, at := range site.Places() {
		cfg, err := pgpool.Config(at, pgpool.WithEndpoints(func(name string) string { return env[name] }, list))
		if err != nil {
			return "", err
		}
		addresses, err := cfg.LookupFunc(t.Context(), cfg.Host)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, fmt.Sprintf("%s=%s:%d", cfg.Host, addresses[0], cfg.Port))
	}
	return strings.Join(all, " "), nil
}
