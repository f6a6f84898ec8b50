package initcmd

import (
	"embed"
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
	if text, ok := files()[name]; ok {
		return text, nil
	}
	return nil, suggest.Unknown("system file", name, Names())
}

// Names returns the names that [File] accepts.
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
