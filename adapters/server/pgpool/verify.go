package pgpool

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/asn1"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"

	"nines/adapters/existing/connstring"
)

// This file follows initialize_SSL and pgtls_verify_peer_name_matches_certificate_guts in libpq's fe-secure-openssl.c,
// and the matching of names in fe-secure-common.c.

// A verifier checks the certificate of a server.
type verifier struct {
	roots         *x509.CertPool // nil for those of the system
	intermediates *x509.CertPool // the certificates of the root file that are not self-signed
	lists         revocationLists
	hostName      string // "" if any name will do
}

// verifier returns nil if no certificate is checked. A root file that exists applies in every sslmode.
func (p parameters) verifier(hostName string) (_ *verifier, err error) {
	v := &verifier{intermediates: x509.NewCertPool()}
	file := cmp.Or(p["sslrootcert"], inHome(".postgresql/root.crt"))
	_, absent := os.Stat(file)
	switch {
	case file == systemRoots:
	case absent == nil:
		if err := v.readRoots(file); err != nil {
			return nil, fmt.Errorf("%s: %w", named("sslrootcert"), err)
		}
	case !strings.HasPrefix(p["sslmode"], "verify-"):
		return nil, nil
	case p["sslrootcert"] != "":
		return nil, fmt.Errorf("%s: %w", named("sslrootcert"), absent)
	default:
		return nil, errNoRoots
	}
	if p["sslmode"] == "verify-full" {
		if v.hostName = hostName; hostName == "" {
			return nil, fmt.Errorf("sslmode=%s needs the name of the server: set host beside hostaddr", p["sslmode"])
		}
	}
	v.lists, err = p.revocationLists(file)
	return v, err
}

// errNoRoots refuses to fall back to the system's authorities, any of which could then vouch for another server.
var errNoRoots = errors.New("there is no root certificate to verify the server with, in sslrootcert (PGSSLROOTCERT) or ~/.postgresql/root.crt")

// systemRoots is the value of sslrootcert that selects the authorities of the operating system.
const systemRoots = "system"

// readRoots makes a chain end at a self-signed certificate, so that the limits and revocation lists of every authority
// apply, as in OpenSSL. Go would end a chain at any certificate of the file.
func (v *verifier) readRoots(file string) error {
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	all := connstring.ParseAuthorities(data)
	if len(all) == 0 {
		return fmt.Errorf("%s has no certificate in PEM format", file)
	}
	v.roots = x509.NewCertPool()
	for _, c := range all {
		if connstring.IsRoot(c) {
			v.roots.AddCert(c)
		} else {
			v.intermediates.AddCert(c)
		}
	}
	if !slices.ContainsFunc(all, connstring.IsRoot) {
		return connstring.NoRootError(file, all[0])
	}
	return nil
}

// verifyConnection is a [tls.Config.VerifyConnection].
func (v *verifier) verifyConnection(state tls.ConnectionState) error {
	return connstring.VerifyChain(state, x509.VerifyOptions{Roots: v.roots, Intermediates: v.intermediates}, v.checkChains)
}

// checkChains adds the checks of OpenSSL and libpq to those of Go.
func (v *verifier) checkChains(chains [][]*x509.Certificate) error {
	leaf := chains[0][0]
	chains = slices.DeleteFunc(chains, func(chain []*x509.Certificate) bool { return !connstring.IsRoot(chain[len(chain)-1]) })
	if len(chains) == 0 { // the system's store has an intermediate authority without its root
		return x509.UnknownAuthorityError{Cert: leaf}
	}
	const usagesOfTLS = x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment | x509.KeyUsageKeyAgreement
	if leaf.KeyUsage != 0 && leaf.KeyUsage&usagesOfTLS == 0 {
		return errors.New("x509: the certificate's key usage does not allow TLS")
	}
	chain := chains[0]
	return cmp.Or(checkCommonName(chain), v.lists.check(chain), v.checkName(leaf))
}

// checkName accepts the Common Name unless the certificate has an alternative name of the host's type, which is a DNS
// name or an IP address. Go never does.
func (v *verifier) checkName(leaf *x509.Certificate) error {
	ip := net.ParseIP(v.hostName)
	if v.hostName == "" || slices.ContainsFunc(leaf.IPAddresses, ip.Equal) {
		return nil
	}
	names := slices.Clone(leaf.DNSNames)
	hasOwnType := ip == nil && len(leaf.DNSNames) > 0 || ip != nil && len(leaf.IPAddresses) > 0
	if name := commonName(leaf); name != "" && !hasOwnType {
		names = append(names, name)
	}
	if slices.ContainsFunc(names, func(name string) bool { return matchesHost(name, v.hostName) }) {
		return nil
	}
	for _, address := range leaf.IPAddresses {
		names = append(names, address.String())
	}
	return fmt.Errorf("x509: certificate is valid for %s, not %s", cmp.Or(strings.Join(names, ", "), "no name"), v.hostName)
}

// commonName returns the first Common Name. Subject.CommonName is the last.
func commonName(c *x509.Certificate) string {
	for _, attribute := range c.Subject.Names {
		if attribute.Type.Equal(asn1.ObjectIdentifier{2, 5, 4, 3}) {
			name, _ := attribute.Value.(string)
			return name
		}
	}
	return ""
}

// matchesHost allows a wildcard only as the whole first label.
func matchesHost(pattern, host string) bool {
	if domain, wildcard := strings.CutPrefix(pattern, "*."); wildcard && domain != "" {
		label, rest, _ := strings.Cut(host, ".")
		return label != "" && equalASCIIFold(domain, rest)
	}
	return equalASCIIFold(pattern, host)
}

// equalASCIIFold keeps Unicode's case folding from matching, for example, the Kelvin sign with k.
func equalASCIIFold(a, b string) bool { return len(a) == len(b) && strings.EqualFold(a, b) }

// checkCommonName applies the name constraints of the authorities to a Common Name that stands for a DNS name, as
// OpenSSL does. Go applies them only to alternative names.
func checkCommonName(chain []*x509.Certificate) error {
	name := strings.ToLower(commonName(chain[0]))
	isDNSName := strings.Contains(name, ".") && !strings.Contains(name, " ")
	if len(chain[0].DNSNames) > 0 || !isDNSName {
		return nil
	}
	covers := func(domain string) bool {
		domain = strings.ToLower(domain)
		return domain == "" || name == domain || strings.HasSuffix(name, "."+strings.TrimPrefix(domain, "."))
	}
	for _, authority := range chain[1:] {
		permitted := len(authority.PermittedDNSDomains) == 0 || slices.ContainsFunc(authority.PermittedDNSDomains, covers)
		if !permitted || slices.ContainsFunc(authority.ExcludedDNSDomains, covers) {
			return x509.CertificateInvalidError{Cert: authority, Reason: x509.CANotAuthorizedForThisName, Detail: name}
		}
	}
	return nil
}
