package redis

import (
	"cmp"
	"crypto/tls"

	"nines/adapters/host/endpoints"
)

// Access holds a client's credentials. The zero value has none.
type Access struct {
	TLS            *tls.Config // nil for an unencrypted connection
	User, Password string
	// SentinelUser and SentinelPassword are for Sentinels that accept neither User and Password nor
	// anonymous clients.
	SentinelUser, SentinelPassword string
}

const password = "REDISCLI_AUTH"

// ParseAccess reads the password from REDISCLI_AUTH, as redis-cli does. redis-cli has no variables for
// the rest, so they are NINES_REDIS_USER, NINES_REDIS_CACERT, NINES_REDIS_CERT, NINES_REDIS_KEY,
// NINES_REDIS_SENTINEL_USER and NINES_REDIS_SENTINEL_AUTH. secure says that the endpoints use rediss.
func ParseAccess(get func(name string) string, secure bool) (a Access, err error) {
	const ours = "NINES_REDIS_"
	a.User, a.Password = get(ours+"USER"), get(password)
	a.SentinelUser, a.SentinelPassword = get(ours+"SENTINEL_USER"), get(ours+"SENTINEL_AUTH")
	if !secure {
		return a, endpoints.NoTLS(ours, "rediss://", get)
	}
	a.TLS, err = endpoints.RootedTLS(ours, get)
	return a, err
}

// AsValkey wraps get so that VALKEYCLI_AUTH takes precedence over REDISCLI_AUTH, as it does for
// valkey-cli.
func AsValkey(get func(name string) string) func(name string) string {
	return func(name string) string {
		if name == password {
			return cmp.Or(get("VALKEYCLI_AUTH"), get(name))
		}
		return get(name)
	}
}
