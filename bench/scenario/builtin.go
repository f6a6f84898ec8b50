package scenario

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"syscall"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/suggest"
	source "nines/internal/text"
)

//go:embed builtin/*.yaml
var builtin embed.FS

//go:embed template.yaml
var template []byte

// Template returns a valid, commented scenario to start from.
func Template() []byte { return append([]byte(nil), template...) }

// Info describes a built-in scenario.
type Info struct{ Name, Description, Family string }

// List returns the built-in scenarios, sorted by name.
func List() ([]Info, error) { return listContaining("") }

// listContaining is [List] for the scenarios whose file contains a text. It parses no other file.
func listContaining(text string) ([]Info, error) {
	files, err := fs.Glob(builtin, "builtin/*.yaml")
	if err != nil {
		return nil, fmt.Errorf("list the built-in scenarios: %w", err)
	}
	var list []Info
	for _, f := range files {
		var head struct{ Description, Family string }
		data, err := builtin.ReadFile(f)
		if err == nil && !bytes.Contains(data, []byte(text)) {
			continue
		}
		if err == nil {
			err = yaml.Load(data, &head)
		}
		if err != nil {
			return nil, fmt.Errorf("built-in scenario %s: %w", f, err)
		}
		list = append(list, Info{strings.TrimSuffix(path.Base(f), ".yaml"), head.Description, head.Family})
	}
	slices.SortFunc(list, func(a, b Info) int { return strings.Compare(a.Name, b.Name) })
	return list, nil
}

// Family returns the sorted names of the built-in scenarios in a family.
func Family(name string) (members []string, err error) {
	list, err := listContaining(name)
	for _, l := range list {
		if name != "" && l.Family == name {
			members = append(members, l.Name)
		}
	}
	return members, err
}

// readBuiltin returns the text of a built-in scenario, or nil if none has that name.
func readBuiltin(name string) []byte {
	if strings.ContainsAny(name, `/\.`) {
		return nil
	}
	data, _ := builtin.ReadFile("builtin/" + name + ".yaml")
	return data
}

// isBuiltin reports whether a file name and its text are what [Open] returns for a built-in scenario.
func isBuiltin(file string, data []byte) bool {
	name, isYAML := strings.CutSuffix(file, ".yaml")
	text := readBuiltin(name)
	return isYAML && text != nil && bytes.Equal(text, data)
}

// Open reads a built-in scenario by name, or a file by path, and returns the arguments for [Parse]. An
// argument that contains a slash or a dot is always a path.
func Open(arg string) (file string, data []byte, err error) {
	if data := readBuiltin(arg); data != nil {
		return arg + ".yaml", data, nil
	}
	data, err = source.ReadFile(arg, source.MostYAML)
	switch {
	case err == nil && arg == source.Stdin:
		return "stdin.yaml", data, nil
	case err == nil:
		return arg, data, nil
	case errors.Is(err, syscall.EISDIR):
		return "", nil, fmt.Errorf("%s is a directory: want a scenario file, or the name of a built-in scenario", arg)
	case !errors.Is(err, fs.ErrNotExist):
		return "", nil, fmt.Errorf("read the scenario: %w", err)
	}
	list, err := List()
	if err != nil {
		return "", nil, err
	}
	names := make([]string, len(list))
	for i, l := range list {
		names[i] = l.Name
	}
	if family, _ := Family(arg); len(family) > 0 {
		return "", nil, fmt.Errorf("%s is a family of scenarios: choose one of %s", arg, strings.Join(family, ", "))
	}
	for _, l := range list {
		if l.Family != "" && !slices.Contains(names, l.Family) {
			names = append(names, l.Family)
		}
	}
	return "", nil, fmt.Errorf("no such file, and %w", suggest.Unknown("scenario", arg, names))
}
