package connstring_test

import (
	"crypto/x509"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/adapters/existing/connstring"
	"nines/testbed/support/nodetest"
)

// A certificate that is not self-signed counts only together with its root.
func TestRooted(t *testing.T) {
	read := func(file string) []byte {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	own, other := nodetest.NewCertificates(t, "127.0.0.1", "own"), nodetest.NewCertificates(t, "127.0.0.1", "other")
	if _, err := connstring.Rooted(own.Cert); err == nil || !strings.Contains(err.Error(), "no root certificate") {
		t.Errorf("without a root: %v", err)
	}
	for root, trusted := range map[string]bool{own.CA: true, other.CA: false} {
		file := filepath.Join(t.TempDir(), "bundle.pem")
		if err := os.WriteFile(file, slices.Concat(read(own.Cert), read(root)), 0o600); err != nil {
			t.Fatal(err)
		}
		pool, err := connstring.Rooted(file)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := connstring.ParseAuthorities(read(own.Cert))[0].Verify(x509.VerifyOptions{Roots: pool}); (err == nil) != trusted {
			t.Errorf("with its own root %t: %v", trusted, err)
		}
	}
}
