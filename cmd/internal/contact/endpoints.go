package contact

import (
	"cmp"
	"crypto/tls"
	"net"
	"net/url"

	"nines/adapters/existing/refusal"
	"nines/adapters/host/endpoints"
	"nines/adapters/server"
)

// Endpoints returns how the client of a system reaches each node of a site. get looks up the credentials,
// which the client has validated.
func Endpoints(system string, client server.Server, site *endpoints.Site, get func(string) string) (all []refusal.Endpoint) {
	describe := server.FuncsOf(client).Describe
	for _, at := range site.Places() {
		e := refusal.Endpoint{Node: at.Name, Protocol: refusal.Lookup(system)}
		if p := e.Protocol; p != nil {
			if e.Address = at.ClientAt(p.Port); site.TLS {
				e.TLS, _ = endpoints.TLS(p.Prefix, get)
			}
		}
		if describe != nil {
			describe(at, &e)
		}
		all = append(all, e)
	}
	return all
}

// URL returns the endpoint for a valid HTTP or HTTPS URL.
func URL(node, address string, certificates *tls.Config) refusal.Endpoint {
	e, port := refusal.Endpoint{Node: node, Protocol: refusal.HTTP}, refusal.HTTP.Port
	if u, err := url.Parse(address); err == nil {
		if u.Scheme == "https" {
			e.TLS, port = certificates, "443"
		}
		e.Address = net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port))
	}
	return e
}
