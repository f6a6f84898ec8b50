// Package credentials reads the file of --credentials, and keeps secrets out of scenarios and trial
// records.
package credentials

import (
	"fmt"
	"os"
	"strings"

	"nines/internal/redact"
	"nines/internal/text"
)

// FileVar is the environment variable that passes the path of the credentials file to trial processes.
const FileVar = "NINES_CREDENTIALS"

// Lookup returns a function that finds a variable in the credentials file, if there is one, or else in
// the environment.
func Lookup(file string) (func(name string) string, error) {
	known, err := readFile(file)
	if err != nil {
		return nil, err
	}
	return func(name string) string {
		if v, ok := known[name]; ok {
			return v
		}
		return os.Getenv(name)
	}, nil
}

// Learn registers the secrets in credentials files for masking. Errors are left to the command that uses
// the file.
func Learn(secrets *redact.Secrets, files ...string) {
	for _, file := range files {
		if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() { // a pipe can be read only once
			continue
		}
		known, _ := readFile(file)
		for name, value := range known {
			secrets.LearnArgs([]string{name + "=" + value})
		}
	}
}

// readFile reads a file of NAME=VALUE lines that only its owner may read.
func readFile(file string) (map[string]string, error) {
	if file == "" {
		return nil, nil
	}
	info, err := os.Stat(file)
	if err != nil {
		return nil, fmt.Errorf("--credentials: %w", err)
	}
	if info.Mode().IsRegular() && info.Mode().Perm()&0o077 != 0 {
		return nil, fmt.Errorf("--credentials: others can read %s: chmod 600 %s", file, file)
	}
	data, err := text.ReadFile(file, text.MostLines)
	if err != nil {
		return nil, fmt.Errorf("--credentials: %w", err)
	}
	known := make(map[string]string)
	n := 0
	for line := range strings.Lines(string(data)) {
		n++
		line = strings.TrimPrefix(strings.TrimSpace(line), "export ")
		if line == "" || line[0] == '#' {
			continue
		}
		name, value, ok := strings.Cut(line, "=")
		if !ok { // the error must not quote the line, which may be a secret
			return nil, fmt.Errorf("--credentials: %s:%d: want NAME=VALUE, such as ETCDCTL_USER=USER:PASSWORD", file, n)
		}
		value = strings.TrimSpace(value)
		if q := value; len(q) > 1 && (q[0] == '"' || q[0] == '\'') && q[len(q)-1] == q[0] {
			value = q[1 : len(q)-1]
		}
		known[strings.TrimSpace(name)] = value
	}
	return known, nil
}
