package sysfile

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"nines/adapters/host"
	"nines/internal/command"
)

// Program returns the name of the binary that the first process runs, which the binary setting replaces.
func (f *File) Program() string {
	if len(f.Processes) == 0 {
		return f.Name
	}
	return path.Base(cmp.Or(f.Processes[0].Command.Program, f.Processes[0].Name))
}

// A locator finds the binaries and the files that commands name.
type locator struct {
	file    *File
	binary  string // the absolute path that the binary setting selects, or ""
	program string // the name of the command that binary replaces
	remote  bool   // the nodes are on other machines
}

func (f *File) newLocator(settings map[string]string, remote bool) (l locator, err error) {
	l = locator{file: f, remote: remote}
	if given := settings["binary"]; given != "" {
		l.program = f.replacedBy(given)
		if l.binary, err = host.Program(given, l.program); err != nil {
			return l, fmt.Errorf("binary: %w; remove the setting to use the %s on the PATH", err, f.Program())
		}
		if _, err := f.Namesake.Find([]string{l.binary}); err != nil {
			return l, fmt.Errorf("binary: %w: want the %s of %s", err, l.program, f.Name)
		}
	}
	return l, nil
}

// replacedBy returns the first command of a process that a binary is named after, or that a directory contains. It
// defaults to [File.Program].
func (f *File) replacedBy(binary string) string {
	for _, p := range f.Processes {
		name := path.Base(cmp.Or(p.Command.Program, p.Name))
		if found, err := host.Program(binary, name); err == nil && filepath.Base(found) == name {
			return name
		}
	}
	return f.Program()
}

// locate prepares a command for the node with the directory dir. On this machine, its binary and the files
// beside the system file get absolute paths. For another machine, those files are copied into dir.
func (l locator) locate(p host.Process, dir string) (_ host.Process, err error) {
	p.Argv, p.Files = slices.Clone(p.Argv), maps.Clone(p.Files)
	for i := 1; i < len(p.Argv) && err == nil; i++ {
		if file := l.beside(p.Argv[i]); file != "" {
			err = l.provide(&p, i, file)
		}
	}
	name := p.Argv[0]
	switch file := l.beside(name); {
	case err != nil:
	case l.binary != "" && path.Base(name) == l.program:
		p.Argv[0] = l.binary
	case file != "" && strings.Contains(name, "/"):
		if err = l.provide(&p, 0, file); err == nil && !l.remote {
			_, err = exec.LookPath(file)
		}
	case l.remote, strings.HasPrefix(name, dir+"/"), !filepath.IsAbs(name) && strings.Contains(name, "/") && l.created(name):
		p.Installed = true
	case !filepath.IsAbs(name) && strings.Contains(name, "/"):
		err = fmt.Errorf("%s is neither in files nor beside the system file", name)
	default:
		p.Argv[0], err = l.find(name, p.Env)
	}
	return p, err
}

// created reports whether a relative path may exist in the node's directory when a command runs.
func (l locator) created(name string) bool { return l.written(name) || len(l.file.Init) > 0 }

// written reports whether name is one of the node's files.
func (l locator) written(name string) bool {
	files := l.file.Files
	if l.file.Replace != nil {
		files = slices.Concat(files, l.file.Replace.Files)
	}
	return slices.ContainsFunc(files, func(f NodeFile) bool { return f.Path == path.Clean(name) })
}

// beside returns the absolute path of the file that a word names in the directory of the system file, or "".
// A word without a dot or a slash is never taken for a file.
func (l locator) beside(word string) string {
	if l.file.Dir == "" || !strings.ContainsAny(word, "./") || l.written(word) {
		return ""
	}
	file := word
	if !filepath.IsAbs(word) {
		file = filepath.Join(l.file.Dir, word)
	} else if !strings.HasPrefix(word, l.file.Dir+"/") {
		return ""
	}
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	return file
}

// maxCopied limits the size of a file that is copied to other machines.
const maxCopied = 16 << 20

// provide makes a local file available to process p, and sets the i-th word of its command line to the
// file's path.
func (l locator) provide(p *host.Process, i int, file string) error {
	if !l.remote {
		p.Argv[i] = file
		return nil
	}
	if info, err := os.Stat(file); err == nil && info.Size() > maxCopied {
		if i == 0 { // the host copies binaries itself
			p.Argv[0] = file
			return nil
		}
		return fmt.Errorf("%s is larger than 16 MiB, so it is not copied to the nodes' machines: install it there, and name it by its path", file)
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	name, err := filepath.Rel(l.file.Dir, file)
	if err != nil || !filepath.IsLocal(name) {
		name = filepath.Base(file)
	}
	if p.Files == nil {
		p.Files = make(map[string]string)
	}
	p.Files[name], p.Argv[i], p.Installed = string(data), "./"+name, p.Installed || i == 0
	return nil
}

// find returns the absolute path of a binary. It looks beside the one that the binary setting selects, on
// the PATH that the command gets, and in the directories for daemons, which ordinary users do not have on
// their PATH. It skips the binaries of the file's namesake.
func (l locator) find(name string, env []string) (string, error) {
	if filepath.IsAbs(name) {
		if _, err := exec.LookPath(name); err != nil {
			return "", l.file.withInstallHint(fmt.Errorf("%s is not an executable file", name))
		}
		return name, nil
	}
	dirs := slices.Concat([]string{filepath.Dir(l.binary)}, searchPath(env), []string{"/usr/local/sbin", "/usr/sbin"})
	file, err := l.file.Namesake.Find(command.InDirectories(name, dirs))
	if err != nil {
		return "", l.file.withInstallHint(command.NotOnPath(name, err))
	}
	return file, nil
}

// searchPath returns the directories on the PATH of a command with these additions to its environment.
func searchPath(env []string) []string {
	search := os.Getenv("PATH")
	for _, entry := range env {
		if own, ok := strings.CutPrefix(entry, "PATH="); ok {
			search = own
		}
	}
	return filepath.SplitList(search)
}

func (f *File) withInstallHint(err error) error {
	if f.Install == "" {
		return fmt.Errorf("%w: install it, or set binary to the directory that has it", err)
	}
	return fmt.Errorf("%w: install it (%s), or set binary to the directory that has it", err, f.Install)
}

// Find checks that this machine has the binary of every command, and returns the path of the one that the
// binary setting selects, or else the first process's. It runs nothing.
// If the nodes are on other machines, it checks only what is copied to them.
func (f *File) Find(settings map[string]string, nodes int, remote bool) (binary string, err error) {
	l, err := f.newLocator(settings, remote)
	if err != nil {
		return "", err
	}
	if f.Processes == nil {
		return "", errors.New(f.Path + " has no processes, so nines cannot start the system: add them, or connect to an existing cluster with --endpoints")
	}
	for _, v := range f.sampleValues(settings, nodes) {
		all, err := f.layout(v, nil)
		if err != nil {
			return "", err
		}
		commands := []*Command{&f.Version}
		for _, c := range slices.Concat(f.checks(), f.Replace.checks()) {
			commands = append(commands, &c.Command)
		}
		for i := 0; f.Replace != nil && i < len(f.Replace.Init); i++ {
			commands = append(commands, &f.Replace.Init[i].Command)
		}
		for _, c := range commands {
			if p, _ := f.command(c, nil, v); len(p.Argv) > 0 { // a command that needs captured values is located when it runs
				all = append(all, p)
			}
		}
		for _, p := range all {
			if p, err = l.locate(p, v.Dir); err != nil {
				return "", err
			}
			if p.Name != "" && (binary == "" || p.Argv[0] == l.binary) {
				binary = p.Argv[0]
			}
		}
	}
	return binary, nil
}

// VersionCommand returns the version command with the default settings, or "" if the file has none.
func (f *File) VersionCommand() string {
	argv, _ := f.Version.render(f.sampleValues(nil, 1)[0]) // Validate reports the error
	return strings.Join(argv, " ")
}
