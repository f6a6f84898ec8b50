package contact

import (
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
