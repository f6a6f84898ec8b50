package sysfile

import (
	"embed"
	"io/fs"
	"path"
)

// builtin holds the built-in systems that are system files. Each file is named after its system.
//
//go:embed builtin
var builtin embed.FS

// Builtin parses the system files of the built-in systems.
func Builtin() (all []*File) {
	names, _ := fs.Glob(builtin, "builtin/*.yaml") // the pattern is valid
	for _, name := range names {
		text, _ := builtin.ReadFile(name) // the file is embedded
		f, err := ParseBuiltin(path.Base(name), text)
		if err != nil {
			panic(err) // a bug, which every test of the registry reveals
		}
		all = append(all, f)
	}
	return all
}
