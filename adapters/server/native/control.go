package native

import (
	"maps"
	"slices"
	"strings"
)

// patterns is a space-separated list of option names, in which * matches any text. A name also stands for
// the options below it, as tls does for tls.mode. A pattern that starts with ! is an exception.
type patterns string

func (p patterns) match(name string) bool { return p.has("", name) && !p.exempt(name) }

func (p patterns) exempt(name string) bool { return p.has("!", name) }

// has reports whether a pattern with the given mark matches a name.
func (p patterns) has(mark, name string) bool {
	return slices.ContainsFunc(strings.Fields(string(p)), func(pattern string) bool {
		return glob(pattern, mark+name) || glob(pattern+".*", mark+name)
	})
}

// glob reports whether text matches a pattern, in which * matches any text.
func glob(pattern, text string) bool {
	if strings.HasPrefix(pattern, "!") != strings.HasPrefix(text, "!") {
		return false
	}
	parts := strings.Split(pattern, "*")
	text, ok := strings.CutPrefix(text, parts[0])
	if !ok || len(parts) == 1 {
		return ok && text == ""
	}
	for _, part := range parts[1 : len(parts)-1] {
		if _, text, ok = strings.Cut(text, part); !ok {
			return false
		}
	}
	return strings.HasSuffix(text, parts[len(parts)-1])
}

// controls reports whether nines controls an option. No list of names covers every version and plugin
// of a product, so an option is also controlled if its value points outside the node.
func (p patterns) controls(name, value string) bool {
	return p.match(name) || !p.exempt(name) && pointsOutside(name, value)
}

// ignore reports whether nines controls the option, and records it if so.
func (r *Result) ignore(controlled patterns, name, value string) bool {
	if !controlled.controls(name, value) {
		return false
	}
	r.Ignored = append(r.Ignored, name)
	return true
}

// controlledEnv are the variables that redirect the files or the connections of any server.
const controlledEnv patterns = `HOME TMPDIR *_PROXY *_proxy OTEL_* NOTIFY_SOCKET BASH_ENV `

// keepEnv returns the variables that nines does not control. Unlike an option, a variable may hold a path,
// because that is how a server finds its runtime.
func (r *Result) keepEnv(controlled patterns, env map[string]string) map[string]string {
	controlled = controlledEnv + controlled
	kept := maps.Clone(env)
	for name, value := range env {
		if controlled.match(name) || !controlled.exempt(name) && namesAddress(name, value) {
			r.Ignored = append(r.Ignored, name)
			delete(kept, name)
		}
	}
	return kept
}

// keepFlagsInEnv returns a copy of env in which keep has filtered the variables that hold command lines.
func keepFlagsInEnv(env map[string]string, holders patterns, keep func(args []string) []string) map[string]string {
	env = maps.Clone(env)
	for _, name := range slices.Sorted(maps.Keys(env)) {
		if !holders.match(name) {
			continue
		}
		if env[name] = strings.Join(keep(strings.Fields(env[name])), " "); env[name] == "" {
			delete(env, name)
		}
	}
	return env
}
