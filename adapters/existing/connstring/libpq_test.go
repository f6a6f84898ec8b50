package connstring_test

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"nines/adapters/existing/connstring"
)

// Parameters must find the value that pgx finds, or a TLS setting could be lost.
func FuzzLibpqParameters(f *testing.F) {
	for _, seed := range []string{`a`, `'a \' b'`, `a\ b`, `a+b%20c;d`, `a&sslcrl=b`, `a sslcrl = b`, `a?b@c`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, value string) {
		if strings.ContainsAny(value, "\v\n") || strings.HasSuffix(value, `\`) {
			return
		}
		for _, start := range []string{"host=h sslcrl=", "postgresql://h/d?sslcrl="} {
			cfg, err := pgconn.ParseConfig(start + value)
			if err != nil || len(cfg.RuntimeParams) > 1 {
				continue
			}
			if got, want := connstring.Libpq(start + value).Parameters()["sslcrl"], cfg.RuntimeParams["sslcrl"]; got != want {
				t.Errorf("%q: %q, want %q", start+value, got, want)
			}
		}
	})
}
