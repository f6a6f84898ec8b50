package pgpool_test

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"nines/adapters/existing/refusal"
	"nines/adapters/host"
	"nines/adapters/server/pgpool"
)

// inEmptyHome runs a test in a directory that is also the home directory.
func inEmptyHome(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("HOME", dir)
	t.Chdir(dir)
}

// inEveryForm passes keyword=value pairs in each way that libpq accepts. They must have variables if withEnv is set.
func inEveryForm(t *testing.T, pairs string, withEnv bool, check func(*testing.T, *pgx.ConnConfig, error)) {
	words := strings.Fields(pairs)
	try := func(t *testing.T, text string, get func(string) string) {
		cfg, err := pgpool.Config(host.Place{Client: "localhost", ConnString: text}, get)
		check(t, cfg, err)
	}
	if err := os.WriteFile(".pg_service.conf", []byte("[s]\n"+strings.Join(words, "\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	for form, text := range map[string]string{"pairs": pairs, "URL": "postgresql://h/?" + strings.Join(words, "&"), "service": "service=s"} {
		t.Run(form+" "+pairs, func(t *testing.T) { try(t, text, os.Getenv) })
	}
	if !withEnv {
		return
	}
	env := make(map[string]string)
	for _, word := range words {
		keyword, value, _ := strings.Cut(word, "=")
		env["PG"+strings.ToUpper(strings.ReplaceAll(keyword, "_", ""))] = value
	}
	t.Run("credentials "+pairs, func(t *testing.T) { try(t, "", func(name string) string { return env[name] }) })
	t.Run("environment "+pairs, func(t *testing.T) {
		for name, value := range env {
			t.Setenv(name, value)
		}
		try(t, "", os.Getenv)
	})
}

func TestNoClientKeywordReachesTheServer(t *testing.T) {
	inEmptyHome(t)
	const pairs = `user=u passfile=f channel_binding=prefer connect_timeout=1 dbname=d hostaddr=127.0.0.1 pool_max_conns=2 client_encoding=auto
		fallback_application_name=a keepalives=1 keepalives_idle=1 keepalives_interval=1 keepalives_count=1 tcp_user_timeout=1
		sslmode=require sslnegotiation=direct sslcompression=1 sslcertmode=allow sslpassword=p sslsni=0 requiressl=0 requirepeer=u
		require_auth=none min_protocol_version=3.0 max_protocol_version=latest ssl_min_protocol_version=TLSv1.2
		ssl_max_protocol_version=TLSv1.3 gssencmode=prefer krbsrvname=k gsslib=gssapi gssdelegation=0 replication=off
		target_session_attrs=primary load_balance_hosts=random sslcrl= sslcrldir= sslkeylogfile=`
	for pair := range strings.FieldsSeq(pairs) {
		inEveryForm(t, pair, true, func(t *testing.T, cfg *pgx.ConnConfig, err error) {
			if err != nil {
				t.Fatal(err)
			}
			keyword, _, _ := strings.Cut(pair, "=")
			if _, sent := cfg.RuntimeParams[keyword]; sent {
				t.Error("it is sent as a setting")
			}
		})
	}
}

func TestKeywordsAreRefusedByName(t *testing.T) {
	inEmptyHome(t)
	for withEnv, pairs := range map[bool]string{
		true: `gssencmode=require ssl_min_protocol_version=1.2 ssl_max_protocol_version=TLSv1.1
			sslnegotiation=x sslcertmode=x channel_binding=x require_auth=x`,
		false: `replication=database sslkeylogfile=f scram_client_key=k scram_server_key=k oauth_issuer=i oauth_client_id=i
			oauth_client_secret=s oauth_scope=s`,
	} {
		for pair := range strings.FieldsSeq(pairs) {
			inEveryForm(t, pair, withEnv, func(t *testing.T, _ *pgx.ConnConfig, err error) {
				if keyword, _, _ := strings.Cut(pair, "="); !errors.Is(err, refusal.ErrUnsuitable) || !strings.Contains(err.Error(), keyword) {
					t.Errorf("got %v", err)
				}
			})
		}
	}
	_, err := pgpool.Config(host.Place{Client: "/run/none:5432", ConnString: "requirepeer=postgres"}, os.Getenv)
	if err == nil || !strings.Contains(err.Error(), "requirepeer") {
		t.Errorf("requirepeer on a socket: %v", err)
	}
}

func TestRequireSSL(t *testing.T) {
	inEmptyHome(t)
	inEveryForm(t, "requiressl=1", true, func(t *testing.T, cfg *pgx.ConnConfig, err error) {
		if err != nil || cfg.TLSConfig == nil || len(cfg.Fallbacks) > 0 {
			t.Errorf("plain text is allowed, or: %v", err)
		}
	})
}
