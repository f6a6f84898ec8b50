package pgpool

import (
	"crypto/tls"
	"fmt"
	"slices"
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

// applyTLS completes each way in which pgx tries to connect with TLS. pgx has been given no file, because its rules for
// them differ from libpq's.
func (p parameters) applyTLS(c *pgconn.Config, hostName string) error {
	configs := []*tls.Config{c.TLSConfig}
	for _, f := range c.Fallbacks {
		configs = append(configs, f.TLSConfig)
	}
	allowsPlainText := slices.Contains(configs, nil)
	for _, config := range configs {
		if config == nil {
			continue
		}
		if err := p.limitVersions(config); err != nil {
			return err
		}
		err := p.readFiles(config, hostName)
		if err != nil && allowsPlainText {
			return fmt.Errorf("%w; psql may then connect without TLS, for which nines needs sslmode=disable", err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readFiles adds the client's certificate, and the check of the server's.
func (p parameters) readFiles(c *tls.Config, hostName string) error {
	v, err := p.verifier(hostName)
	if err != nil {
		return err
	}
	c.InsecureSkipVerify = true // the verifier replaces the checks of Go and pgx
	c.VerifyPeerCertificate = nil
	if v != nil {
		c.VerifyConnection = v.verifyConnection
	}
	if !p.unsetOr("sslsni", "1") {
		c.ServerName = ""
	}
	c.Certificates, err = p.clientCertificates()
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
