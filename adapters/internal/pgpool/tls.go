package pgpool

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// requiresSSL reports whether the predecessor of sslmode, or its variable PGREQUIRESSL, raises sslmode to require.
func (p parameters) requiresSSL(variable string) bool {
	if strings.HasPrefix(p["requiressl"], "1") {
		return p.unsetOr("sslmode", "disable", "allow", "prefer")
	}
	return strings.HasPrefix(variable, "1") && p["sslmode"] == "" && p["requiressl"] == ""
}

// applyTLS applies the TLS parameters that pgx lacks, to each way in which it tries to connect.
func (p parameters) applyTLS(c *pgconn.Config) (err error) {
	configs := []*tls.Config{c.TLSConfig}
	for _, f := range c.Fallbacks {
		configs = append(configs, f.TLSConfig)
	}
	for _, config := range configs {
		if config != nil {
			err = cmp.Or(err, p.limitVersions(config), p.verifyServer(config))
		}
	}
	return err
}

func (p parameters) limitVersions(c *tls.Config) (err error) {
	const lowest, highest = "ssl_min_protocol_version", "ssl_max_protocol_version"
	if c.MinVersion, err = p.tlsVersion(lowest, tls.VersionTLS12); err != nil {
		return err
	}
	if c.MaxVersion, err = p.tlsVersion(highest, tls.VersionTLS13); err != nil {
		return err
	}
	if c.MaxVersion < c.MinVersion {
		return fmt.Errorf("%s is below %s, which is TLSv1.2 by default", named(highest), named(lowest))
	}
	return nil
}

func (p parameters) tlsVersion(keyword string, unset uint16) (uint16, error) {
	versions := map[string]uint16{
		"": unset, "tlsv1": tls.VersionTLS10, "tlsv1.1": tls.VersionTLS11, "tlsv1.2": tls.VersionTLS12, "tlsv1.3": tls.VersionTLS13,
	}
	version, ok := versions[strings.ToLower(p[keyword])]
	if !ok {
		return 0, fmt.Errorf("%s: %q: want TLSv1, TLSv1.1, TLSv1.2 or TLSv1.3", named(keyword), p[keyword])
	}
	return version, nil
}

// verifyServer replaces pgx's check of the server's certificate. Unlike pgx, libpq applies a root certificate in every
// sslmode, checks revocation lists, and can verify a host name without sending it (fe-secure-openssl.c).
func (p parameters) verifyServer(c *tls.Config) error {
	if c.RootCAs == nil && !strings.HasPrefix(p["sslmode"], "verify-") {
		for _, keyword := range []string{"sslcrl", "sslcrldir"} {
			if p[keyword] != "" {
				return fmt.Errorf("%s has no effect without a root certificate: remove it, or set %s", named(keyword), named("sslrootcert"))
			}
		}
		return nil
	}
	lists, err := p.revocationLists()
	if err != nil {
		return err
	}
	var hostName string
	if !c.InsecureSkipVerify { // verify-full
		hostName = c.ServerName
	}
	if !p.unsetOr("sslsni", "1") {
		c.ServerName = ""
	}
	c.InsecureSkipVerify = true
	c.VerifyPeerCertificate = nil
	c.VerifyConnection = func(state tls.ConnectionState) error {
		o := x509.VerifyOptions{DNSName: hostName, Roots: c.RootCAs, Intermediates: x509.NewCertPool()}
		for _, intermediate := range state.PeerCertificates[1:] {
			o.Intermediates.AddCert(intermediate)
		}
		chains, err := state.PeerCertificates[0].Verify(o)
		if err == nil {
			err = lists.check(chains)
		}
		if err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
		}
		return nil
	}
	return nil
}
