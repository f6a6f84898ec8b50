package connstring

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"slices"
)

// ParseAuthorities returns the certificates of a PEM file.
func ParseAuthorities(data []byte) (all []*x509.Certificate) {
	for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
		c, err := x509.ParseCertificate(block.Bytes)
		if block.Type == "CERTIFICATE" && err == nil { // a bundle may have certificates that only OpenSSL accepts
			all = append(all, c)
		}
	}
	return all
}

// IsRoot reports whether a certificate is its own issuer.
func IsRoot(c *x509.Certificate) bool { return bytes.Equal(c.RawIssuer, c.RawSubject) }

// NoRootError refuses a file without a root, of which c is a certificate.
func NoRootError(file string, c *x509.Certificate) error {
	return fmt.Errorf("%s has no root certificate, and the product's own client does not trust %q without one: "+
		"append the certificates from its issuer %q up to the root to that file", file, c.Subject, c.Issuer)
}

// Rooted returns the certificates of a file that lead to a root in the same file.
//
// It reads the file as OpenSSL does, and so as psql, mysql, mariadb, mongosh and redis-cli do. They trust a chain only
// if it ends at a self-signed certificate, where Go trusts every certificate of the file.
func Rooted(file string) (*x509.CertPool, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	all := ParseAuthorities(data)
	if len(all) == 0 {
		return nil, fmt.Errorf("%s contains no PEM certificate", file)
	}
	trusted := slices.DeleteFunc(slices.Clone(all), func(c *x509.Certificate) bool { return !IsRoot(c) })
	if len(trusted) == 0 {
		return nil, NoRootError(file, all[0])
	}
	pool := x509.NewCertPool()
	for i := 0; i < len(trusted); i++ {
		issuer := trusted[i]
		pool.AddCert(issuer)
		for _, c := range all {
			if bytes.Equal(c.RawIssuer, issuer.RawSubject) && !slices.Contains(trusted, c) && c.CheckSignatureFrom(issuer) == nil {
				trusted = append(trusted, c)
			}
		}
	}
	return pool, nil
}

// VerifyChain replaces the check of crypto/tls in a [tls.Config.VerifyConnection]. It verifies the server's certificate with
// the options, and with the intermediate authorities that the server sent. more, if not nil, checks the chains further.
func VerifyChain(state tls.ConnectionState, o x509.VerifyOptions, more func(chains [][]*x509.Certificate) error) error {
	o.Intermediates = cmp.Or(o.Intermediates, x509.NewCertPool()).Clone()
	for _, c := range state.PeerCertificates[1:] {
		o.Intermediates.AddCert(c)
	}
	chains, err := state.PeerCertificates[0].Verify(o)
	if err == nil && more != nil {
		err = more(chains)
	}
	if err != nil {
		return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
	}
	return nil
}
