package redisclient

import (
	"cmp"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/host"
	"nines/adapters/internal/connstring"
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
	if t := s.sentinels.Load(); t != nil {
		o.Dialer = t.dialer(at.Name, goredis.NewDialer(o))
	}
}
