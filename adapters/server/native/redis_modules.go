package native

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// moduleSettings are named MODULE.SETTING, except for those of the modules that come with Redis 8.
const moduleSettings patterns = `*.* search-* ts-* bf-* cf-*`

// destination matches a word that may announce a bare host name among the arguments or settings of a module.
var destination = regexp.MustCompile(`(?i)host|addr|server|endpoint|broker|peer|url`)

// canLoad reports whether a module exists, and has no argument that points outside the node.
func canLoad(directive string) bool {
	file, args := firstArgument(directive)
	return !isMissing(file) && !pointsOutside("", args) && !destination.MatchString(args)
}

func firstArgument(directive string) (first, rest string) {
	first, rest, _ = strings.Cut(strings.Join(strings.Fields(directive), " "), " ")
	return unquote(first), rest
}

// ownsSetting reports whether the name of a module's file contains the prefix of a setting. Only the module itself
// knows its real name.
func ownsSetting(module option, setting string) bool {
	file, _ := firstArgument(module.value)
	prefix := setting[:strings.IndexAny(setting, ".-")]
	return strings.Contains(strings.ToLower(path.Base(file)), prefix)
}

// keepModules removes the modules that a trial cannot load, and their settings, with which the server would
// refuse to start. An included file, which is always removed, may have loaded modules too.
func (r *Result) keepModules(all []option) []option {
	// Without its destination, a module could contact a default one.
	contacts := slices.ContainsFunc(all, func(o option) bool {
		return moduleSettings.match(o.name) && (destination.MatchString(o.name) || namesAddress(o.name, o.value))
	})
	unloadable := func(o option) bool { return o.name == "loadmodule" && (contacts || !canLoad(o.value)) }
	if !contacts && !slices.ContainsFunc(all, func(o option) bool { return o.name == "include" || unloadable(o) }) {
		return all
	}
	var kept []option
	for _, o := range all {
		owns := func(m option) bool { return m.name == "loadmodule" && !unloadable(m) && ownsSetting(m, o.name) }
		if unloadable(o) || moduleSettings.match(o.name) && !slices.ContainsFunc(all, owns) {
			r.Ignored = append(r.Ignored, o.name)
		} else {
			kept = append(kept, o)
		}
	}
	return kept
}
