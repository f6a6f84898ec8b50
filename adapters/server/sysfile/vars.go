package sysfile

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"nines/adapters/server/wire"
	"nines/internal/redact"
	"nines/internal/suggest"
)

// capture handles the named groups in the output of a setup step. It conceals those that may be credentials,
// also if the step failed or is a repetition, and adds all to .Vars if keep is set.
func (s *Server) capture(p *probe, output string, keep bool) {
	for name, value := range p.groups(output) {
		if redact.MayBeSecret(name, value) && !isAddress(value, p.values.Hosts) {
			s.conceal(value)
		}
		if keep {
			s.vars[name] = value
		}
	}
}

// groups returns what the named groups of a check's match capture in its output.
func (p *probe) groups(output string) map[string]string {
	if p.match == nil {
		return nil
	}
	groups := make(map[string]string)
	for i, value := range p.match.FindStringSubmatch(output) {
		if name := p.match.SubexpNames()[i]; name != "" {
			groups[name] = strings.ReplaceAll(value, "\x00", "")
		}
	}
	return groups
}

// isAddress reports whether a value is no more than one of the hosts, with or without a scheme and a port.
func isAddress(value string, hosts []string) bool {
	if _, rest, ok := strings.Cut(value, "://"); ok {
		value = strings.TrimSuffix(rest, "/")
	}
	return slices.Contains(hosts, wire.Host(value))
}

// applyVars gives the captured values to the client, and to the checks that are polled.
func (s *Server) applyVars() error {
	if s.SetVars != nil {
		s.SetVars(maps.Clone(s.vars))
	}
	for _, n := range s.order {
		if err := errors.Join(s.prepareCheck(s.file.Health, n, &n.health), s.prepareCheck(s.file.Leader, n, &n.leader)); err != nil {
			return err
		}
	}
	return nil
}

// sampleVars returns a made-up value for each name that the setup steps capture.
func (f *File) sampleVars(settings map[string]string) map[string]string {
	v := f.sampleValues(settings, f.UsualSize())[0]
	v.Vars = make(map[string]string)
	for i := range f.Setup {
		text, _ := f.Setup[i].Match.render(v) // Validate reports both errors
		if match, err := compile(text); err == nil {
			for _, name := range match.SubexpNames() {
				v.Vars[name] = name
			}
		}
	}
	delete(v.Vars, "")
	return v.Vars
}

// clusterValue matches .Secret, .Vars and .Vars.NAME in a template action.
var clusterValue = regexp.MustCompile(`\.(?:Secret|Vars(?:\.\w+)?)\b`)

// clusterValuesIn returns the references of templates to values that only a cluster started by nines has.
func clusterValuesIn(templates ...string) (references []string) {
	for _, text := range templates {
		for _, a := range action.FindAllString(text, -1) {
			references = append(references, clusterValue.FindAllString(strings.ReplaceAll(a, ".Settings.", ""), -1)...)
		}
	}
	return references
}

// usesVars reports whether the check needs what the setup steps capture. c may be nil.
func (c *Check) usesVars() bool {
	var texts []string
	for _, t := range c.templates() {
		texts = append(texts, t.Text)
	}
	return slices.ContainsFunc(clusterValuesIn(texts...), func(reference string) bool { return reference != ".Secret" })
}

var leaderValue = regexp.MustCompile(`\.Leader\b`)

// usesLeader reports whether a template refers to .Leader.
func usesLeader(t Template) bool {
	return slices.ContainsFunc(action.FindAllString(t.Text, -1), leaderValue.MatchString)
}

// eachClusterValue calls check for every reference of the HTTP requests to .Secret or .Vars, and returns its
// first error.
func (c *Client) eachClusterValue(check func(request, reference string) error) error {
	names := []string{"read", "write", "cas", "delete"}
	for i, r := range []*wire.Request{c.Read, c.Write, c.CAS, c.Delete} {
		if r == nil {
			continue
		}
		for _, reference := range clusterValuesIn(append(slices.Sorted(maps.Values(r.Headers)), r.Path, r.Body)...) {
			if err := check(names[i], reference); err != nil {
				return c.At.errorf("client: %s: %w", names[i], err)
			}
		}
	}
	return nil
}

// checkRequestVars rejects a request that uses a value which no setup step captures.
func (f *File) checkRequestVars(captured map[string]string) error {
	return f.Client.eachClusterValue(func(_, reference string) error {
		switch name, ok := strings.CutPrefix(reference, ".Vars."); {
		case !ok || captured[name] != "":
			return nil
		case len(captured) == 0:
			return fmt.Errorf("no setup step captures %s: add a group such as (?P<%s>\\S+) to the match of one", reference, name)
		default:
			return suggest.Unknown("captured value", name, slices.Sorted(maps.Keys(captured)))
		}
	})
}

// CheckExisting returns an error if the client cannot serve a cluster that nines did not start.
func (f *File) CheckExisting(readOnly bool) error {
	return f.Client.eachClusterValue(func(request, reference string) error {
		if readOnly && request != "read" {
			return nil
		}
		return fmt.Errorf("{{%s}} has no value with --endpoints, because nines neither starts an existing cluster nor runs setup on it: "+
			"remove it from the requests, and pass the credential in NINES_HTTP_AUTHORIZATION or as a setting", reference)
	})
}
