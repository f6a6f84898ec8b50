package endpoints

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"strconv"

	"nines/adapters/existing/connstring"
)

// caVariables are the suffixes of the variables that can name the CA certificate file.
var caVariables = []string{"CACERT", "CA"}

// TLS builds a client's TLS configuration from the variables that start with prefix, which it looks up
// with get. CACERT (or CA), CERT and KEY name PEM files, as they do for etcdctl and nats.
// INSECURE_SKIP_TLS_VERIFY disables verification of the servers' certificates.
func TLS(prefix string, get func(name string) string) (*tls.Config, error) {
	return readTLS(prefix, get, readAuthorities)
}

// RootedTLS is like [TLS] for a product whose own client uses OpenSSL, which trusts no intermediate authority without
// its root.
func RootedTLS(prefix string, get func(name string) string) (*tls.Config, error) {
	return readTLS(prefix, get, connstring.Rooted)
}

func readAuthorities(file string) (*x509.CertPool, error) {
	pem, err := os.ReadFile(file)
	pool := x509.NewCertPool()
	if err == nil && !pool.AppendCertsFromPEM(pem) {
		err = fmt.Errorf("%s contains no PEM certificate", file)
	}
	return pool, err
}

func readTLS(prefix string, get func(name string) string, read func(file string) (*x509.CertPool, error)) (*tls.Config, error) {
	c := &tls.Config{MinVersion: tls.VersionTLS12}
	if text := get(prefix + "INSECURE_SKIP_TLS_VERIFY"); text != "" {
		skip, err := strconv.ParseBool(text)
		if err != nil {
			return nil, fmt.Errorf("%sINSECURE_SKIP_TLS_VERIFY: %q: want true or false", prefix, text)
		}
		c.InsecureSkipVerify = skip
	}
	for _, name := range caVariables {
		ca := get(prefix + name)
		if ca == "" {
			continue
		}
		var err error
		if c.RootCAs, err = read(ca); err != nil {
			return nil, fmt.Errorf("%s%s: %w", prefix, name, err)
		}
	}
	cert, key := get(prefix+"CERT"), get(prefix+"KEY")
	if cert == "" && key == "" {
		return c, nil
	}
	if cert == "" || key == "" {
		return nil, fmt.Errorf("%[1]sCERT and %[1]sKEY: want both or neither", prefix)
	}
	pair, err := tls.LoadX509KeyPair(cert, key)
	if err != nil {
		return nil, fmt.Errorf("%[1]sCERT and %[1]sKEY: %[2]w", prefix, err)
	}
	c.Certificates = []tls.Certificate{pair}
	return c, nil
}

// NoTLS returns an error if a certificate or key variable is set. It is for endpoints that do not use
// TLS; secure names the scheme that would.
func NoTLS(prefix, secure string, get func(name string) string) error {
	for _, name := range append([]string{"CERT", "KEY"}, caVariables...) {
		if get(prefix+name) != "" {
			return fmt.Errorf("%s%s is set, but the endpoints do not use %s: use TLS endpoints or unset it", prefix, name, secure)
		}
	}
	return nil
}
