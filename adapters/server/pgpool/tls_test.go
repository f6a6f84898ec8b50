package pgpool_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
)

func writePEM(t *testing.T, path, kind string, der []byte) {
	data := pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, data, 0o600)); err != nil {
		t.Fatal(err)
	}
}

// issue writes a certificate to a file of its name. It is self-signed if by is nil.
func issue(t *testing.T, name string, by *tls.Certificate) *tls.Certificate {
	public, key, _ := ed25519.GenerateKey(nil)
	c := &tls.Certificate{PrivateKey: key, Leaf: &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, DNSNames: []string{name}, NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
	}}
	if by == nil {
		by = c
	}
	der, err := x509.CreateCertificate(rand.Reader, c.Leaf, by.Leaf, public, by.PrivateKey)
	if err == nil {
		c.Leaf, err = x509.ParseCertificate(der)
	}
	if err != nil {
		t.Fatal(err)
	}
	c.Certificate = [][]byte{der}
	writePEM(t, name, "CERTIFICATE", der)
	return c
}

func revoke(t *testing.T, path string, by, revoked *tls.Certificate, lifetime time.Duration) {
	list := &x509.RevocationList{
		Number: big.NewInt(1), ThisUpdate: time.Now().Add(-time.Hour), NextUpdate: time.Now().Add(lifetime),
		RevokedCertificateEntries: []x509.RevocationListEntry{{SerialNumber: revoked.Leaf.SerialNumber, RevocationTime: time.Now()}},
	}
	der, err := x509.CreateRevocationList(rand.Reader, list, by.Leaf, by.PrivateKey.(ed25519.PrivateKey))
	if err != nil {
		t.Fatal(err)
	}
	writePEM(t, path, "X509 CRL", der)
}

// handshake returns the version and the name that the server saw, or else the client's error.
func handshake(t *testing.T, client *tls.Config, cert *tls.Certificate) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	near, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer near.Close()
	far, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer far.Close()
	server := tls.Server(far, &tls.Config{Certificates: []tls.Certificate{*cert}, MinVersion: tls.VersionTLS11, MaxVersion: tls.VersionTLS12})
	done := make(chan error, 1)
	go func() { done <- server.Handshake() }()
	if err := errors.Join(tls.Client(near, client).Handshake(), <-done); err != nil {
		return err.Error()
	}
	state := server.ConnectionState()
	return fmt.Sprintf("%s to %q", tls.VersionName(state.Version), state.ServerName)
}

func TestTLSSettingsAreApplied(t *testing.T) {
	inEmptyHome(t)
	impostor := issue(t, "ca", nil)
	ca := issue(t, "ca", nil)
	server, other := issue(t, "localhost", ca), issue(t, "other", ca)
	stranger := issue(t, "localhost", impostor)
	revoke(t, "good", ca, other, time.Hour)
	revoke(t, "expired", ca, other, -time.Minute)
	revoke(t, "forged", impostor, other, time.Hour)
	revoke(t, "dir/0123abcd.r0", ca, server, time.Hour)
	want := func(pairs string, cert *tls.Certificate, text string) {
		inEveryForm(t, pairs, true, func(t *testing.T, cfg *pgx.ConnConfig, err error) {
			got := fmt.Sprint(err)
			if err == nil {
				got = handshake(t, cfg.TLSConfig, cert)
			}
			if !strings.Contains(got, text) {
				t.Errorf("%s, want %s", got, text)
			}
		})
	}
	const full, connected = "sslmode=verify-full sslrootcert=ca ", `TLS 1.2 to "localhost"`
	for _, mode := range []string{"prefer", "require", "verify-ca", "verify-full"} {
		want("sslrootcert=ca sslmode="+mode, server, connected)
		want("sslrootcert=ca sslmode="+mode, stranger, "unknown authority")
		want("sslrootcert=ca sslcrl=dir/0123abcd.r0 sslmode="+mode, server, "revoked")
	}
	want("sslmode=verify-full", server, "no root certificate")
	want("sslmode=verify-full sslrootcert=system", server, "x509")
	want("sslmode=require sslrootcert=other", server, "has no root certificate")
	want("sslmode=require", stranger, connected)
	want("sslmode=verify-ca sslrootcert=ca", other, connected)
	want(full, other, "valid for other")
	want(full+"sslsni=0", other, "valid for other")
	want(full+"sslsni=0", server, `to ""`)
	want(full+"sslcrl=good", server, connected)
	want(full+"sslcrl=expired", server, "no current revocation list")
	want(full+"sslcrl=forged", server, "no current revocation list")
	want(full+"sslcrl=ca", server, "has no revocation list")
	want(full+"sslcrldir=dir", server, "revoked")
	want(full+"sslcrldir=.", server, "rehash")
	want("ssl_min_protocol_version=TLSv1.3", server, "protocol version")
	want("ssl_min_protocol_version=TLSv1 ssl_max_protocol_version=TLSv1", server, "protocol version")
	revoke(t, ".postgresql/root.crl", ca, server, time.Hour)
	want(full, server, "revoked")
}
