package etcd

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"path"
	"strings"
	"time"

	"nines/adapters/host"
)

// With [Config.Secret], etcd requires client certificates on both of its ports. A password would
// leave the peer port open, and the client port too until authentication had been enabled. All
// keys are derived from the secret, so that every process of a trial arrives at the same CA.

const (
	caFile   = "ca.pem"
	certFile = "cert.pem"
	keyFile  = "key.pem"
)

// ClientTLS returns the TLS configuration with which a client reaches the nodes, or nil without a secret.
func (c Config) ClientTLS() *tls.Config {
	if c.Secret == "" {
		return nil
	}
	ca, cert, key := c.issue(nil)
	roots := x509.NewCertPool()
	roots.AddCert(ca)
	return &tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{cert}, PrivateKey: key}},
		// Only the CA is checked. All nodes have the same key, so a name would prove nothing, and a pod has several.
		InsecureSkipVerify: true,
		VerifyConnection: func(s tls.ConnectionState) error {
			_, err := s.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: roots})
			return err
		},
	}
}

// credentials returns the files of a node's certificates by name.
func (c Config) credentials(all []host.Place) map[string]string {
	ca, cert, key := c.issue(all)
	encode := func(kind string, der []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	return map[string]string{
		caFile:   encode("CERTIFICATE", ca.Raw),
		certFile: encode("CERTIFICATE", cert),
		keyFile:  encode("EC PRIVATE KEY", must(x509.MarshalECPrivateKey(key))),
	}
}

// tlsArgs returns the flags that require the certificates in a directory.
func tlsArgs(dir string) (args []string) {
	for _, flag := range []string{"--", "--peer-"} {
		args = append(args, flag+"client-cert-auth",
			flag+"trusted-ca-file", path.Join(dir, caFile), flag+"cert-file", path.Join(dir, certFile), flag+"key-file", path.Join(dir, keyFile))
	}
	return args
}

// skipPeerAddress returns the variable with which a node accepts a peer's certificate from any address. A machine with
// several addresses may use one that is not in the certificate, and DNS learns the address of a new pod late.
//
// Its name depends on the release, which an image may not reveal. A wrong flag would stop etcd, whereas a wrong
// variable only leaves the check on. Release 3.6 knows both names.
func skipPeerAddress(version string) string {
	if version == "" || strings.HasPrefix(version, "v3.4.") || strings.HasPrefix(version, "v3.5.") {
		return "ETCD_EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION"
	}
	return "ETCD_PEER_SKIP_CLIENT_SAN_VERIFICATION"
}

// issue returns the CA, and a certificate with its key that is valid for clients and for servers at the places.
func (c Config) issue(places []host.Place) (ca *x509.Certificate, cert []byte, key *ecdsa.PrivateKey) {
	const margin = 365 * 24 * time.Hour // the machines' clocks may be wrong
	from, until := time.Now().Add(-margin), time.Now().Add(margin)
	caKey, key := c.deriveKey("ca"), c.deriveKey("node")
	ca = &x509.Certificate{
		Subject: pkix.Name{CommonName: "nines trial CA"}, NotBefore: from, NotAfter: until,
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	ca = must(x509.ParseCertificate(must(x509.CreateCertificate(rand.Reader, ca, ca, caKey.Public(), caKey))))
	leaf := &x509.Certificate{
		Subject: pkix.Name{CommonName: "nines"}, NotBefore: from, NotAfter: until, KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	for _, p := range places {
		for _, address := range []string{p.ClientAt(ClientPort), p.PeerAt(PeerPort)} {
			name, _, _ := net.SplitHostPort(address) // ClientAt and PeerAt return host:port
			if ip := net.ParseIP(name); ip != nil {
				leaf.IPAddresses = append(leaf.IPAddresses, ip)
			} else {
				leaf.DNSNames = append(leaf.DNSNames, name)
			}
		}
	}
	return ca, must(x509.CreateCertificate(rand.Reader, leaf, ca, key.Public(), caKey)), key
}

func (c Config) deriveKey(purpose string) *ecdsa.PrivateKey {
	seed := sha256.Sum256([]byte(purpose + ":" + c.Secret))
	seed[0] &= 0x7f // keep the scalar below the order of the curve
	return must(ecdsa.ParseRawPrivateKey(elliptic.P256(), seed[:]))
}

// must panics if err is not nil. It wraps calls that can fail only because of a bug in this file.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
