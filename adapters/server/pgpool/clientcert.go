package pgpool

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"syscall"

	"github.com/youmark/pkcs8"
)

// clientCertificates reads sslcert and sslkey as initialize_SSL in libpq's fe-secure-openssl.c does: each has a default,
// and a missing certificate means none. Unlike libpq, it accepts a key that others may read, as in a Kubernetes Secret.
func (p parameters) clientCertificates() ([]tls.Certificate, error) {
	if p["sslcertmode"] == "disable" {
		return nil, nil
	}
	chain, err := os.ReadFile(cmp.Or(p["sslcert"], inHome(".postgresql/postgresql.crt")))
	if isMissing(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", named("sslcert"), err)
	}
	keyFile := cmp.Or(p["sslkey"], inHome(".postgresql/postgresql.key"))
	key, err := os.ReadFile(keyFile)
	if isMissing(err) && p["sslcert"] == "" && p["sslkey"] == "" { // the user has asked for no certificate
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", named("sslkey"), err)
	}
	if key, err = decodeKey(key, p["sslpassword"]); err != nil {
		return nil, fmt.Errorf("%s: %s: %w", named("sslkey"), keyFile, err)
	}
	certificate, err := tls.X509KeyPair(chain, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
	if err != nil {
		return nil, fmt.Errorf("%s and %s: %w", named("sslcert"), named("sslkey"), err)
	}
	return []tls.Certificate{certificate}, nil
}

func isMissing(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

// decodeKey returns the unencrypted DER of a private key. A file without a key in PEM format is taken for DER.
func decodeKey(file []byte, password string) ([]byte, error) {
	block, rest := pem.Decode(file)
	for block != nil && !strings.HasSuffix(block.Type, "PRIVATE KEY") {
		block, rest = pem.Decode(rest)
	}
	if block == nil {
		return file, nil
	}
	legacy := block.Headers["DEK-Info"] != ""
	switch {
	case !legacy && block.Type != "ENCRYPTED PRIVATE KEY":
		return block.Bytes, nil
	case password == "":
		return nil, errors.New("the key is encrypted, and nines does not prompt for its password: set sslpassword in a service file")
	case legacy:
		//lint:ignore SA1019 OpenSSL 1 writes this format, and libpq reads it.
		return x509.DecryptPEMBlock(block, []byte(password))
	}
	key, err := decryptPKCS8(block.Bytes, password)
	if err != nil {
		return nil, fmt.Errorf("%w: check sslpassword, or convert the key with openssl pkcs8 -topk8 -v2 aes-256-cbc", err)
	}
	return key, nil
}

func decryptPKCS8(encrypted []byte, password string) (der []byte, err error) {
	defer func() {
		if recover() != nil { // the library passes unchecked lengths to crypto/cipher
			err = errors.New("the key is damaged")
		}
	}()
	key, err := pkcs8.ParsePKCS8PrivateKey(encrypted, []byte(password))
	if err != nil {
		return nil, err
	}
	return x509.MarshalPKCS8PrivateKey(key)
}
