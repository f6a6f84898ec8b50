package redis

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"net"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/existing/connstring"
	"nines/adapters/host"
)

// urlOf returns the parameters in a node's URL, or none if it was given as an address.
func urlOf(at host.Place) connstring.Redis {
	if at.ConnString == "" {
		return connstring.Redis{}
	}
	r, _ := connstring.ParseRedis(at.ConnString) // the URL is valid: the node's address was parsed from it
	return r
}

// configure adds the credentials, the database and any Sentinels of a node to a client's options.
func (s *There) configure(o *goredis.Options, at host.Place) {
	url := urlOf(at)
	o.Username, o.Password, o.DB, o.TLSConfig = cmp.Or(url.User, s.access.User), s.access.Password, url.DB, s.access.TLS
	if url.SkipVerify && o.TLSConfig != nil {
		o.TLSConfig = o.TLSConfig.Clone()
		o.TLSConfig.InsecureSkipVerify = true
	}
	if c := s.cluster.Load(); c != nil {
		// The nodes often announce IP addresses, and have certificates for their host names or the one that the user gave.
		address := o.Addr
		seed, _, _ := net.SplitHostPort(c.seed)
		o.TLSConfig = acceptAlso(o.TLSConfig, address, func() []string { return []string{url.ServerName, seed, c.hostname(address)} })
	} else if url.ServerName != "" && s.sentinels.Load() == nil {
		o.TLSConfig = acceptAlso(o.TLSConfig, o.Addr, func() []string { return []string{url.ServerName} })
	}
	if t := s.sentinels.Load(); t != nil {
		o.Dialer = t.dialer(at.Name, goredis.NewDialer(o))
	}
}

// acceptAlso returns a configuration that accepts a certificate for the host of an address, or for one of the names.
func acceptAlso(config *tls.Config, address string, names func() []string) *tls.Config {
	own, _, _ := net.SplitHostPort(address)
	if config == nil || config.InsecureSkipVerify || config.ServerName != "" || own == "" {
		return config
	}
	config = config.Clone()
	config.InsecureSkipVerify = true // VerifyConnection replaces the check, which takes only one name
	config.VerifyConnection = func(state tls.ConnectionState) error {
		leaf := state.PeerCertificates[0]
		o := x509.VerifyOptions{DNSName: own, Roots: config.RootCAs}
		for _, name := range names() {
			if name != "" && leaf.VerifyHostname(name) == nil {
				o.DNSName = name
			}
		}
		return connstring.VerifyChain(state, o, nil)
	}
	return config
}
