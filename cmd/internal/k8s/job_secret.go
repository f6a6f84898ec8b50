package k8s

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// A login names the variables from which a client reads its credentials, and the keys under which
// operators and Helm charts store them. The first key that exists is used.
type login struct {
	userVar, passwordVar, databaseVar string
	passwordKeys                      []string
	adminKey, admin                   string // the key of the administrator's password, and that user's name
}

var (
	userKeys     = []string{"username", "user"}
	databaseKeys = []string{"dbname", "database"}

	logins = []login{
		{"PGUSER", "PGPASSWORD", "PGDATABASE", []string{"password"}, "postgres-password", "postgres"},
		{"NINES_REDIS_USER", "REDISCLI_AUTH", "", []string{"redis-password", "valkey-password", "password", "auth"}, "", ""},
		{"ETCDCTL_USER", "ETCDCTL_PASSWORD", "", []string{"password"}, "etcd-root-password", "root"},
		{"NINES_MYSQL_USER", "MYSQL_PWD", "NINES_MYSQL_DATABASE", []string{"password", "mysql-password", "mariadb-password"}, "mysql-root-password", "root"},
		{"NINES_MONGODB_USER", "NINES_MONGODB_PASSWORD", "", []string{"password"}, "mongodb-root-password", "root"},
		{"NATS_USER", "NATS_PASSWORD", "", []string{"password"}, "", ""},
	}
)

// variableName matches a key that is itself the name of a variable.
var variableName = regexp.MustCompile(`^[A-Z_][A-Z0-9_]*$`)

// readSecret reads a mounted Secret. It returns nil if there is none.
func readSecret(dir string) (map[string]string, error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	secret := make(map[string]string)
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), "..") { // the kubelet's own entries
			continue
		}
		value, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			return nil, err
		}
		secret[e.Name()] = string(value)
	}
	return secret, err
}

// variablesOf returns the variables that a Secret provides for all clients, each of which reads only
// its own. It leaves out those for which getenv has a value.
func variablesOf(secret map[string]string, getenv func(string) string) map[string]string {
	vars := make(map[string]string)
	set := func(name, value string) bool {
		unset := name != "" && value != "" && vars[name] == "" && getenv(name) == ""
		if unset {
			vars[name] = value
		}
		return unset
	}
	for key, value := range secret {
		if variableName.MatchString(key) {
			set(key, value)
		}
	}
	for _, l := range logins {
		for name, keys := range map[string][]string{l.userVar: userKeys, l.passwordVar: l.passwordKeys, l.databaseVar: databaseKeys} {
			for _, key := range keys {
				set(name, secret[key])
			}
		}
		if set(l.passwordVar, secret[l.adminKey]) {
			set(l.userVar, l.admin)
		}
	}
	return vars
}
