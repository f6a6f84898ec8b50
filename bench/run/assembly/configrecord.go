package assembly

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"nines/adapters/host"
	"nines/internal/humanize"
	"nines/internal/redact"
)

// recorder returns the function that records the effective configuration of a node below the
// trial's directory: config/NODE/commands.txt, and beside it the files that the processes get. A system file
// is copied to config/system.yaml.
func (x *Spec) recorder(trialDir string) func(node string, processes []host.Process) error {
	return func(node string, processes []host.Process) error {
		var commands strings.Builder
		files := make(map[string]string)
		for _, p := range processes {
			commands.WriteString(commandLine(p, x.Secrets) + "\n")
			maps.Copy(files, p.Files)
		}
		files["commands.txt"] = commands.String()
		dir := filepath.Join(trialDir, "config", node)
		if text := x.Adapter.FileText(); text != nil {
			files[filepath.Join("..", "system.yaml")] = string(text)
		}
		var err error
		for name, text := range files {
			if path := filepath.Join(dir, name); err == nil && filepath.Ext(name) != ".pem" && utf8.ValidString(text) {
				err = cmp.Or(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(x.Secrets.Text(text)), 0o644))
			}
		}
		if err != nil {
			return fmt.Errorf("record the configuration of node %s: %w", node, err)
		}
		return nil
	}
}

// commandLine formats the environment variables and arguments of a process on one line.
func commandLine(p host.Process, secrets *redact.Secrets) string {
	var words []string
	for _, variable := range secrets.Args(p.Env) {
		name, value, _ := strings.Cut(variable, "=")
		words = append(words, name+"="+humanize.ShellWord(value)) // a shell takes a quoted name for a command
	}
	command := humanize.ShellWords(secrets.Args(slices.Concat(p.Wrapper, p.Argv, p.Bootstrap))...)
	return strings.Join(append(words, command), " ")
}
