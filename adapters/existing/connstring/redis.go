package connstring

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"

	goredis "github.com/redis/go-redis/v9"
)

// Redis holds the parts of a Redis URL that nines uses. It sets timeouts, retries and pool sizes itself.
type Redis struct {
	Address    string // host:port
	User       string
	DB         int
	SkipVerify bool
	ServerName string // a further host name for which the certificate may be valid
	Master     string // the name of the master, if the address is a Sentinel's
}

var redisURL = regexp.MustCompile(`^(?:redis|valkey)s?://`)

// IsRedis reports whether text is a Redis or Valkey URL.
func IsRedis(text string) bool { return redisURL.MatchString(text) }

// ParseRedis parses a URL such as redis://USER@HOST:6379/0 or redis://HOST:26379/0?master_name=NAME.
func ParseRedis(text string) (Redis, error) {
	u, err := url.Parse(text)
	if err != nil { // do not return the parser's error, which could contain a password
		return Redis{}, errors.New("invalid Redis URL: want redis://HOST:PORT/DATABASE")
	}
	query := u.Query()
	if _, has := u.User.Password(); has || query.Has("password") {
		return Redis{}, passwordError("REDISCLI_AUTH")
	}
	r := Redis{Master: query.Get("master_name"), User: query.Get("username"), ServerName: query.Get("server_name")}
	query.Del("server_name")
	query.Del("master_name")
	query.Del("username")
	u.Scheme, u.RawQuery = strings.Replace(u.Scheme, "valkey", "redis", 1), query.Encode()
	o, err := goredis.ParseURL(u.String())
	if err != nil {
		return Redis{}, fmt.Errorf("invalid Redis URL: %s", strings.TrimPrefix(err.Error(), "redis: "))
	}
	r.Address, r.User, r.DB, r.SkipVerify = o.Addr, cmp.Or(r.User, o.Username), o.DB, o.TLSConfig != nil && o.TLSConfig.InsecureSkipVerify
	return r, nil
}

// WithServerName returns a Redis URL with TLS and a [Redis.ServerName]. One that it already has stays.
func WithServerName(text, name string) string {
	u, err := url.Parse(text)
	if err != nil {
		return text
	}
	query := u.Query()
	query.Set("server_name", cmp.Or(query.Get("server_name"), name))
	u.Scheme = "rediss"
	u.RawQuery = query.Encode()
	return u.String()
}
