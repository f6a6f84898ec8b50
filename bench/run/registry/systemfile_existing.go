package registry

import (
	"slices"

	"nines/adapters/existing/footprint"
	"nines/adapters/host/endpoints"
	"nines/adapters/server"
	"nines/adapters/server/sysfile"
	"nines/adapters/server/wire"
)

// withExistingFile lets the client section of a system file serve an existing cluster.
func withExistingFile(s System, f *sysfile.File) System {
	if f.Client.Protocol == "maelstrom" {
		return s
	}
	s.Settings = append(s.Settings, endpointsSetting, readOnlySetting, unknownQuotaSetting)
	s.Asked = append(f.ClientSettings(), endpointsSetting.Name, ReadOnly, unknownQuotaSetting.Name)
	if slices.Contains([]string{"mysql", "mongodb", "postgres"}, f.Client.Protocol) {
		s.Settings, s.Asked = append(s.Settings, unknownRoleSetting), append(s.Asked, AcceptUnknownRole)
	}
	s.Footprint = footprint.Cost{Record: 130, Revisions: f.Client.Protocol == "etcd"}
	s.driver.join = func(e Existing) (server.Server, error) {
		return f.Join(e.Settings, wire.Existing{TLS: e.TLS, ReadOnly: e.readOnly(), AcceptUnknownRole: e.acceptsUnknownRole(), Getenv: e.Getenv, Timeout: e.Timeout})
	}
	prepare := s.Prepare
	s.Prepare = func(set map[string]string) (Prepared, error) {
		p, err := prepare(set)
		if err != nil || set["endpoints"] == "" {
			return p, err
		}
		if err := f.CheckExisting(set[ReadOnly] == "true"); err != nil {
			return p, err
		}
		site, err := endpoints.Parse(set["endpoints"])
		if err != nil {
			return p, err
		}
		p.Guarantees.Leaderless = !f.FindsLeader(site.Places()) // a trial then waits for no leader
		p.Fits = func(nodes int) error { return checkEndpoints(set["endpoints"], nodes) }
		return p, f.CheckEndpoints(site.Names())
	}
	return s
}

// LeavesKeys reports whether the system's client cannot delete its keys from an existing cluster.
func (s *System) LeavesKeys() bool { return s.driver.file != nil && s.driver.file.LeavesKeys() }

// speaksLike returns the name of the built-in system whose connection strings the system accepts.
func (s *System) speaksLike() string {
	switch f := s.driver.file; {
	case f == nil:
		return s.Name
	case f.Client.Protocol == "postgres":
		return "patroni"
	default:
		return f.Client.Protocol
	}
}
