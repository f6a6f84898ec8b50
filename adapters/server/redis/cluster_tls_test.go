package redis

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"testing"

	"nines/testbed/support/nodetest"
)

func TestCertificateOfADiscoveredNode(t *testing.T) {
	const named, other = "192.0.2.1", "192.0.2.2"
	files := nodetest.NewCertificates(t, named, "cache")
	pair, err := tls.LoadX509KeyPair(files.Cert, files.Key)
	if err != nil {
		t.Fatal(err)
	}
	authority, err := os.ReadFile(files.CA)
	if err != nil {
		t.Fatal(err)
	}
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(authority)
	for name, c := range map[string]struct {
		node, seed string
		roots      *x509.CertPool
		accepted   bool
	}{
		"for the node":         {named, other, trusted, true},
		"for the seed":         {other, named, trusted, true},
		"for neither":          {other, "192.0.2.3", trusted, false},
		"of another authority": {named, other, x509.NewCertPool(), false},
	} {
		config := acceptAlso(&tls.Config{RootCAs: c.roots}, c.node+":6379", func() []string { return []string{"", c.seed} })
		if err := config.VerifyConnection(tls.ConnectionState{PeerCertificates: []*x509.Certificate{pair.Leaf}}); (err == nil) != c.accepted {
			t.Errorf("a certificate %s: %v", name, err)
		}
	}
}
