package pgpool

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"time"
)

// revocationLists are certificate revocation lists. If there are none, no certificate is checked.
type revocationLists []*x509.RevocationList

// revocationLists reads sslcrl and sslcrldir, or else libpq's default file. Like libpq, it ignores a missing file, and
// also takes the lists in the root file once any others are in use.
func (p parameters) revocationLists(rootFile string) (all revocationLists, err error) {
	file, dir := p["sslcrl"], p["sslcrldir"]
	if file == "" && dir == "" {
		file = inHome(".postgresql/root.crl")
	}
	if err := all.addFile(file); err != nil && !isMissing(err) {
		return nil, fmt.Errorf("%s: %w", named("sslcrl"), err)
	}
	if dir != "" {
		if err := all.addDirectory(dir); err != nil {
			return nil, fmt.Errorf("%s: %w", named("sslcrldir"), err)
		}
	}
	if len(all) > 0 {
		_ = all.addFile(rootFile) // it usually has none
	}
	return all, nil
}

func (l *revocationLists) addFile(path string) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	before := len(*l)
	for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "X509 CRL" {
			continue
		}
		list, err := x509.ParseRevocationList(block.Bytes)
		if err != nil {
			return fmt.Errorf("%s: %w: want a revocation list of version 2", path, err)
		}
		*l = append(*l, list)
	}
	if len(*l) == before {
		return fmt.Errorf("%s has no revocation list in PEM format", path)
	}
	return nil
}

// hashedList matches the names under which OpenSSL looks for revocation lists in a directory.
var hashedList = regexp.MustCompile(`^[0-9a-f]{8}\.r\d+$`)

func (l *revocationLists) addDirectory(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if !hashedList.MatchString(e.Name()) {
			continue
		}
		if err := l.addFile(filepath.Join(dir, e.Name())); err != nil {
			return err
		}
	}
	if len(*l) == 0 {
		return fmt.Errorf("%s has no revocation list: prepare the directory with openssl rehash", dir)
	}
	return nil
}

// check requires a current list for each certificate up to the root, as libpq does with X509_V_FLAG_CRL_CHECK_ALL.
func (l revocationLists) check(chain []*x509.Certificate) error {
	if len(l) == 0 {
		return nil
	}
	for i, cert := range chain {
		issuer := chain[min(i+1, len(chain)-1)]
		list := l.newestOf(issuer)
		if list == nil {
			return fmt.Errorf("sslcrl has no current revocation list from %q", issuer.Subject)
		}
		for _, revoked := range list.RevokedCertificateEntries {
			if revoked.SerialNumber.Cmp(cert.SerialNumber) == 0 {
				return fmt.Errorf("sslcrl lists the certificate %q as revoked", cert.Subject)
			}
		}
	}
	return nil
}

// newestOf returns the newest list that an authority has signed and that is valid now, or nil.
func (l revocationLists) newestOf(issuer *x509.Certificate) (newest *x509.RevocationList) {
	now := time.Now()
	for _, list := range l {
		expired := !list.NextUpdate.IsZero() && now.After(list.NextUpdate)
		superseded := newest != nil && list.ThisUpdate.Before(newest.ThisUpdate)
		if expired || superseded || now.Before(list.ThisUpdate) {
			continue
		}
		if bytes.Equal(list.RawIssuer, issuer.RawSubject) && list.CheckSignatureFrom(issuer) == nil {
			newest = list
		}
	}
	return newest
}
