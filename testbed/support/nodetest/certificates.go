package nodetest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Certificates holds the paths of PEM files: a CA certificate, and a certificate and key that are valid
// for both a server and a client.
type Certificates struct{ CA, Cert, Key string }

// NewCertificates creates certificates for a server at an IP address or a host name, and a client with the given
// common name.
func NewCertificates(t testing.TB, address, name string) Certificates {
	t.Helper()
	dir := t.TempDir()
	c := Certificates{filepath.Join(dir, "ca.pem"), filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")}
	ca := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "authority of a test"}, NotBefore: time.Now().Add(-time.Hour),
		NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	own := &x509.Certificate{
		SerialNumber: big.NewInt(2), Subject: pkix.Name{CommonName: name}, NotBefore: ca.NotBefore, NotAfter: ca.NotAfter,
		IPAddresses: []net.IP{net.ParseIP(address)}, KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	if own.IPAddresses[0] == nil {
		own.IPAddresses = nil
		own.DNSNames = []string{address}
	}
	caKey, ownKey := newKey(t), newKey(t)
	write(t, c.CA, "CERTIFICATE", func() ([]byte, error) { return x509.CreateCertificate(rand.Reader, ca, ca, caKey.Public(), caKey) })
	write(t, c.Cert, "CERTIFICATE", func() ([]byte, error) { return x509.CreateCertificate(rand.Reader, own, ca, ownKey.Public(), caKey) })
	write(t, c.Key, "PRIVATE KEY", func() ([]byte, error) { return x509.MarshalPKCS8PrivateKey(ownKey) })
	return c
}

func newKey(t testing.TB) *ecdsa.PrivateKey {
	t.Helper()
	k, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return k
}

func write(t testing.TB, path, kind string, data func() ([]byte, error)) {
	t.Helper()
	der, err := data()
	if err == nil {
		err = os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}
