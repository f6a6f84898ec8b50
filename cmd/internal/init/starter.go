package initcmd

import (
	"embed"
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/bench/run/registry"
	"nines/internal/suggest"
)

//go:embed template.yaml
var template string

//go:embed examples
var examples embed.FS

// File returns the text of an example or of a built-in system file, or the template if name is empty.
func File(name string) ([]byte, error) {
	if name == "" {
		return []byte(template), nil
	}
	all := files()
	known := slices.Collect(maps.Keys(all))
	for _, s := range registry.Servers() {
		known = append(known, s.Name)
		if slices.Contains(s.Aliases, name) {
			name = s.Name
		}
		if s.Name == name && all[name] == nil {
			return nil, instead(&s)
		}
	}
	if text, ok := all[name]; ok {
		return text, nil
	}
	slices.Sort(known)
	return nil, suggest.Unknown("server", name, slices.Compact(known))
}

// instead says how to change a server that has no system file.
func instead(s *registry.System) error {
	var settings []string
	for _, set := range s.Settings {
		if set.Default != "" || set.Name == "binary" {
			settings = append(settings, set.Name)
		}
	}
	return fmt.Errorf("%s has no system file: change it in a scenario instead, as in systems: [{system: %[1]s, config: …}]. "+
		"The fields config, args and env pass its own options to the server, and its main settings are %s (see: nines list systems %[1]s)",
		s.Name, strings.Join(settings, ", "))
}

// Names returns the names for which [File] has a file.
func Names() []string { return slices.Sorted(maps.Keys(files())) }

func files() map[string][]byte {
	all := make(map[string][]byte)
	entries, _ := examples.ReadDir("examples") // reading embedded files cannot fail
	for _, e := range entries {
		all[strings.TrimSuffix(e.Name(), ".yaml")], _ = examples.ReadFile("examples/" + e.Name())
	}
	for _, s := range registry.Servers() {
		if text := s.FileText(); text != nil {
			all[s.Name] = text
		}
	}
	return all
}
