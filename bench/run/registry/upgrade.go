package registry

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"nines/adapters/host"
	"nines/adapters/server/native"
	"nines/internal/quantity"
)

// upgradeTo is the setting that names a second release of a server.
const upgradeTo = "upgrade-to"

// withUpgradeTo adds the setting upgrade-to to a real server.
func withUpgradeTo(s System) System {
	binary := "the path of a binary or its directory"
	if s.Program.Module != "" {
		binary = "a release to build, " + binary
	}
	about := "What a node runs after restart(…, upgrade) or its first graceful stop: " + binary + ", or a mapping of settings, args, env and config"
	at := slices.IndexFunc(s.Settings, func(set Setting) bool { return set.Name == "binary" })
	s.Settings = slices.Insert(slices.Clone(s.Settings), at+1, Setting{Name: upgradeTo, Default: "", About: about})
	return s
}

// restartSettings returns the settings of a server written in Go that a restart of its nodes can change, besides
// those that select the binary. The other ones configure the client, or the cluster when it is created.
func restartSettings(system string) []string {
	redis := []string{"append-only", "min-replicas", "down-after", "node-timeout", "require-full-coverage"}
	return map[string][]string{
		"etcd":      {"heartbeat", "election"},
		"nats":      {"sync"},
		"patroni":   {"postgresql", "etcd"},
		"zookeeper": {"tick", "sync-limit"},
		"redis":     redis, "valkey": redis, "redis-cluster": redis, "valkey-cluster": redis,
	}[system]
}

// A Release is a binary and a configuration of a server. It is an implementation detail of nines.
type Release struct {
	// Settings are the effective settings.
	Settings map[string]string
	// Custom is the user's args, env and config.
	Custom Resolved
	// Ready is the result of [System.Prepare]. Only [System.Upgrade] sets it.
	Ready Prepared
	// Reconfigured reports that more than the binary differs from the release that this one upgrades.
	Reconfigured bool
}

// Upgrade returns the release that results from applying settings and overrides on top of another. It fails if a
// rolling restart would not apply one of them. It is an implementation detail of nines.
func (s *System) Upgrade(from Release, settings map[string]string, overrides map[string]host.Override, nodes int) (to Release, err error) {
	if from.Settings["endpoints"] != "" || Lodged(from.Settings) {
		return to, errors.New("nines upgrades only the servers that it starts, and this cluster already runs: remove it")
	}
	to.Settings = maps.Clone(from.Settings)
	to.Settings[upgradeTo] = ""
	if _, builds := to.Settings["version"]; builds && settings["version"]+settings["binary"] != "" {
		to.Settings["version"], to.Settings["binary"] = "", "" // either one replaces both
	}
	maps.Copy(to.Settings, settings)
	if to.Custom, err = s.overlay(from, to.Settings, settings, overrides); err != nil {
		return to, err
	}
	to.Reconfigured = !sameOverrides(from.Custom.Overrides, to.Custom.Overrides)
	var newBinary bool
	for _, name := range slices.Sorted(maps.Keys(to.Settings)) {
		switch value := to.Settings[name]; {
		case name == upgradeTo || sameValue(value, from.Settings[name]):
		case name == "binary" || name == "version":
			newBinary = true
		case s.restartApplies(from.Settings, name, value, nodes):
			to.Reconfigured = true
		default:
			return to, fmt.Errorf("a restart cannot change %s, which configures the client or the creation of the cluster: "+
				"list the system twice to compare both values", name)
		}
	}
	if !newBinary && !to.Reconfigured {
		return to, errors.New("it changes nothing: want another binary, or settings, args, env or config that differ from the system's own")
	}
	if to.Ready, err = s.Prepare(to.Settings); err == nil && to.Ready.Fits != nil {
		err = to.Ready.Fits(nodes)
	}
	return to, err
}

// overlay applies overrides on top of those of a release, and adds the settings that they imply to merged. named
// are the settings that came with the overrides.
func (s *System) overlay(from Release, merged, named map[string]string, overrides map[string]host.Override) (Resolved, error) {
	top, err := s.Resolve(merged, overrides)
	if err != nil {
		return Resolved{}, err
	}
	r, err := native.Overlay(native.Result(from.Custom), native.Result(top))
	if err != nil {
		return Resolved{}, err
	}
	for _, name := range slices.Sorted(maps.Keys(r.Settings)) {
		if value, ok := named[name]; ok && !sameValue(value, r.Settings[name]) {
			return Resolved{}, fmt.Errorf("%s is %s, but args, env or config make it %s: change it there", name, value, r.Settings[name])
		}
	}
	maps.Copy(merged, top.Settings)
	before, after := from.Custom.Overrides["patroni"], r.Overrides["patroni"]
	if s.driver.file == nil && before.Config != after.Config {
		after.Config, err = native.RestartPatroni(before.Config, after.Config)
		r.Overrides["patroni"] = after
	}
	return Resolved(r), err
}

func (s *System) restartApplies(settings map[string]string, name, value string, nodes int) bool {
	if f := s.driver.file; f != nil {
		return f.RestartApplies(settings, name, value, nodes)
	}
	return slices.Contains(restartSettings(s.Name), name)
}

// sameValue reports whether two values of a setting are equal, such as 30s and 30000ms.
func sameValue(a, b string) bool {
	x, errA := quantity.Duration(a)
	y, errB := quantity.Duration(b)
	return a == b || errA == nil && errB == nil && x == y
}

// sameOverrides reports whether after, which has all the processes of before, adds nothing to it.
func sameOverrides(before, after map[string]host.Override) bool {
	for process, o := range after {
		old := before[process]
		if !slices.Equal(old.Args, o.Args) || !maps.Equal(old.Env, o.Env) || !native.SameConfig(old.Config, o.Config) {
			return false
		}
	}
	return true
}
