//go:build unix

package patroni_test

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server/patroni"
	"nines/adapters/server/pgpool"
	"nines/internal/testenv"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

// The results of a login.
const (
	overTLS   = "TLS"
	plainText = "plain text"
	refused   = "refused"
)

// A login is tried with psql and with nines.
type login struct {
	server string // the file of the server's certificate; "" keeps the previous one
	given  string // the connection string; words in capitals are environment variables, and ~/FILE=SOURCE is a copy
	want   string // the result in psql
	// differs is "" if nines has the same result. Otherwise it is the result in nines, or a part of its error.
	differs string
}

func logins() []login {
	const (
		full   = "sslmode=verify-full sslrootcert=ca.crt "
		viaIP  = full + "hostaddr=127.0.0.1 host="
		byCert = "user=holder sslmode=require "
	)
	return []login{
		// The name of the server.
		{"cn", full, overTLS, ""},
		{"", viaIP + "LocalHost", overTLS, ""},
		{"", full + "host=127.0.0.1", refused, ""},
		{"", "sslmode=verify-ca sslrootcert=ca.crt host=127.0.0.1", overTLS, ""},
		{"cn-and-dns", full, refused, ""},
		{"", viaIP + "db.example.test", overTLS, ""},
		{"", viaIP + "db.example.test.", refused, ""},
		{"cn-and-ip", full, overTLS, ""},
		{"", full + "host=127.0.0.1", overTLS, ""},
		{"", full + "host= hostaddr=127.0.0.1", refused, ""},
		{"ip-as-cn", full + "host=127.0.0.1", overTLS, ""},
		{"ip-as-cn-and-other-ip", full + "host=127.0.0.1", refused, ""},
		{"ip-as-dns", full + "host=127.0.0.1", overTLS, ""},
		{"two-cns", full, overTLS, ""},
		{"", viaIP + "second", refused, ""},
		{"wildcard", viaIP + "db.example.test", overTLS, ""},
		{"", viaIP + "a.db.example.test", refused, ""},
		{"", viaIP + "example.test", refused, ""},
		{"partial-wildcard", viaIP + "db1.example.test", refused, ""},

		// The chain of the server.
		{"within-constraints", viaIP + "db.example.test", overTLS, ""},
		{"", viaIP + "db.example.test sslrootcert=sub.crt", refused, ""},
		{"outside-constraints", viaIP + "db.other.test", refused, ""},
		{"", viaIP + "db.other.test sslrootcert=sub.crt", refused, ""},
		{"without-chain", viaIP + "db.example.test", refused, ""},
		{"", viaIP + "db.example.test sslrootcert=bundle.crt", overTLS, ""},
		{"client-only", full, refused, ""},
		{"not-for-tls", full, refused, ""},
		{"expired", full, refused, ""},
		{"self-signed", "sslmode=verify-full sslrootcert=self-signed.crt", overTLS, ""},

		// The root certificate in each mode.
		{"cn", "sslmode=disable sslrootcert=missing", plainText, ""},
		{"", "sslmode=disable sslrootcert=garbage", plainText, ""},
		{"", "sslmode=allow sslrootcert=missing", plainText, ""},
		{"", "PGSSLROOTCERT=missing", overTLS, ""},
		{"", "sslmode=require sslrootcert=missing", overTLS, ""},
		{"", "sslmode=verify-ca sslrootcert=missing", refused, ""},
		{"", "sslmode=verify-full sslrootcert=missing", refused, ""},
		{"", "sslmode=verify-ca", refused, "sslrootcert=system"},
		{"", "sslmode=verify-full", refused, "sslrootcert=system"},
		{"", "sslrootcert=self-signed.crt", plainText, ""},
		{"", "sslmode=require sslrootcert=self-signed.crt", refused, ""},
		{"", "sslmode=require ~/.postgresql/root.crt=self-signed.crt", refused, ""},
		{"", "sslmode=verify-full ~/.postgresql/root.crt=ca.crt", overTLS, ""},
		{"", "sslmode=require sslrootcert=ca.crt host=127.0.0.1", overTLS, ""},
		{"", "sslmode=require sslrootcert=garbage", refused, ""},
		{"", "sslmode=require sslrootcert=.", refused, ""},
		{"", "sslrootcert=garbage", plainText, "needs sslmode=disable"},
		{"", "host=$DIR sslmode=verify-full sslrootcert=garbage", plainText, ""},

		// Revocation lists.
		{"", "PGSSLCRL=missing", overTLS, ""},
		{"", full + "PGSSLCRL=missing", overTLS, ""},
		{"", full + "sslcrl=empty.crl", overTLS, ""},
		{"", full + "sslcrl=revoked.crl", refused, ""},
		{"", full + "~/.postgresql/root.crl=revoked.crl", refused, ""},
		{"", full + "sslcrl=missing ~/.postgresql/root.crl=revoked.crl", overTLS, ""},
		{"", full + "sslcrldir=revoked", refused, ""},
		{"", full + "sslcrldir=missing", refused, ""},
		{"", "sslmode=require sslcrl=revoked.crl", overTLS, ""},
		{"", full + "sslcrl=garbage", overTLS, "has no revocation list"},

		// The certificate of the client.
		{"", byCert + "sslcert=holder.crt sslkey=key", overTLS, ""},
		{"", byCert + "sslcert=holder.crt sslkey=key.der", overTLS, ""},
		{"", byCert + "sslcert=holder.crt sslkey=key.pkcs8 service=password", overTLS, ""},
		{"", byCert + "sslcert=holder.crt sslkey=key.legacy service=password", overTLS, ""},
		{"", byCert + "sslcert=holder.crt sslkey=key.pkcs8 service=wrong", refused, ""},
		{"", byCert + "sslcert=holder.crt sslkey=key.damaged service=password", refused, ""},
		{"", byCert + "sslcert=holder.pem sslkey=holder.pem", overTLS, ""},
		{"", byCert + "sslcert=holder.crt ~/.postgresql/postgresql.key=key", overTLS, ""},
		{"", byCert + "sslkey=key ~/.postgresql/postgresql.crt=holder.crt", overTLS, ""},
		{"", byCert + "sslcert=holder.crt sslkey=missing", refused, ""},
		{"", byCert + "sslcert=holder.crt sslkey=key.public", refused, overTLS},
		{"", byCert + "sslcert=missing sslkey=missing", refused, ""},
		{"", "sslcert=missing sslkey=missing", overTLS, ""},

		// The password file.
		{"", "user=app dbname= passfile=by-name", overTLS, ""},
		{"", "user=app dbname= ~/.pgpass=by-name", overTLS, ""},
		{"", "user=app dbname=postgres passfile=by-name", refused, ""},
		{"", "user=app dbname=app host=127.0.0.1 passfile=by-name", refused, ""},
		{"", "user=app dbname=app passfile=by-name PGPASSWORD=wrong", refused, ""},
		{"", "user=app dbname=app passfile=by-name PGHOSTADDR=127.0.0.1", overTLS, ""},
		{"", "user=app dbname=app passfile=by-address hostaddr=127.0.0.1", refused, ""},
		{"", "user=app dbname=app passfile=by-address host= hostaddr=127.0.0.1", overTLS, ""},
		{"", "user=app dbname=app passfile=by-socket host=$DIR", plainText, ""},
		{"", "user=app dbname=app passfile=by-name host=$DIR", refused, plainText},
		{"", "user=app dbname=app passfile=public", refused, overTLS},

		// hostaddr.
		{"", "host=db.invalid PGHOSTADDR=127.0.0.1", overTLS, ""},
		{"", "host= PGHOSTADDR=127.0.0.1", overTLS, ""},
		{"", "host=db.invalid hostaddr=127.0.0.1 PGHOSTADDR=127.0.0.2", overTLS, ""},
		{"", "host=db.invalid service=address", overTLS, ""},
		{"", "host=a.invalid,b.invalid PGHOSTADDR=127.0.0.1,127.0.0.1", overTLS, ""},
		{"", full + "host=localhost,127.0.0.1 hostaddr=127.0.0.1", refused, ""},
		{"", "host=localhost,127.0.0.1 PGHOSTADDR=127.0.0.2", refused, ""},
		{"", "hostaddr=localhost", refused, ""},
	}
}

func TestLoginsAgreeWithPsql(t *testing.T) {
	programs, err := patroni.Config{}.Find()
	testenv.Require(t, err)
	testenv.Program(t, "openssl")
	script, err := filepath.Abs("testdata/psql.sh")
	if err != nil {
		t.Fatal(err)
	}
	dir, err := os.MkdirTemp("", "psql") // the path of a socket must be short
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	t.Chdir(dir)
	address := nodetest.Free(t)
	_, port, _ := strings.Cut(address, ":")
	if out, err := exec.Command("sh", script, "files", dir, port).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	nodetest.Serve(t, address, host.AsUser("sh", script, "serve", dir, port, programs.Postgres)...)
	psql := filepath.Join(programs.Postgres, "psql")
	defaults := "host=localhost port=" + port + " user=postgres dbname=postgres "
	for _, l := range logins() {
		if l.server != "" {
			useCertificate(t, psql, defaults, l.server)
		}
		t.Run(l.server+" "+l.given, func(t *testing.T) {
			text := prepare(t, strings.ReplaceAll(defaults+l.given, "$DIR", dir))
			out, _ := exec.Command(psql, "-wXAt", text, "-c", resultQuery).CombinedOutput() // a failure is a result
			if got := resultOf(string(out)); got != l.want {
				t.Errorf("psql: %s, want %s", out, l.want)
			}
			got := logIn(t.Context(), text)
			explained := l.differs != "" && resultOf(l.differs) == refused && strings.Contains(got, l.differs)
			if resultOf(got) != cmp.Or(l.differs, l.want) && !explained {
				t.Errorf("nines: %s, want %s", got, cmp.Or(l.differs, l.want))
			}
		})
	}
}

const resultQuery = "select case when ssl then '" + overTLS + "' else '" + plainText + "' end from pg_stat_ssl where pid = pg_backend_pid()"

func resultOf(output string) string {
	if output = strings.TrimSpace(output); output == overTLS || output == plainText {
		return output
	}
	return refused
}

// useCertificate waits until new sessions have the certificate, so that no refusal is due to the previous one.
func useCertificate(t *testing.T, psql, admin, name string) {
	file, err := filepath.Abs(name + ".crt")
	if err != nil {
		t.Fatal(err)
	}
	livetest.Await(t, "the certificate "+name, func() error {
		out, err := exec.Command(psql, "-wXAtq", admin+"sslmode=disable", "-c", "show ssl_cert_file",
			"-c", "alter system set ssl_cert_file = '"+file+"'", "-c", "select pg_reload_conf()").CombinedOutput()
		if err != nil || !strings.HasPrefix(string(out), file) {
			return fmt.Errorf("%s (%v)", out, err)
		}
		return nil
	})
}

// prepare sets up the environment and the home directory of a login, and returns its connection string.
func prepare(t *testing.T, given string) (text string) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("PGSERVICEFILE", "services")
	for word := range strings.FieldsSeq(given) {
		name, value, _ := strings.Cut(word, "=")
		file, isCopy := strings.CutPrefix(name, "~")
		switch {
		case isCopy:
			if out, err := exec.Command("sh", "-c", `mkdir -p "${1%/*}" && cp -p "$0" "$1"`, value, home+file).CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
		case strings.HasPrefix(name, "PG"):
			t.Setenv(name, value)
		default:
			text += fmt.Sprintf("%s='%s' ", name, value)
		}
	}
	return text
}

// logIn connects to each node as a watch does, and returns the first error or else the result of the last login.
func logIn(ctx context.Context, text string) (result string) {
	site, err := endpoints.Parse(text)
	if err != nil {
		return err.Error()
	}
	for _, at := range site.Places() {
		cfg, err := pgpool.Config(at, pgpool.WithEndpoints(os.Getenv, text))
		if err != nil {
			return err.Error()
		}
		c, err := pgx.ConnectConfig(ctx, cfg)
		if err == nil {
			err = cmp.Or(c.QueryRow(ctx, resultQuery).Scan(&result), c.Close(ctx))
		}
		if err != nil {
			return err.Error()
		}
	}
	return result
}
