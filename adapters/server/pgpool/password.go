package pgpool

import (
	"cmp"
	"os"
	"strings"
)

// passwordFromFile looks a login up as passwordFromFile in libpq's fe-connect.c does. pgx would search for an empty
// database name, and for a socket only as localhost.
//
// libpq takes localhost only for the socket directory that it was built with, which nines cannot know. It also ignores
// a file that others may read, which nines uses.
func (p parameters) passwordFromFile(t target, user, database string) string {
	data, err := os.ReadFile(cmp.Or(p["passfile"], inHome(".pgpass")))
	if err != nil { // libpq ignores it too
		return ""
	}
	hosts := []string{t.host()}
	if isSocket(t.host()) {
		hosts = append(hosts, "localhost")
	}
	for _, host := range hosts {
		if password, found := findPassword(string(data), host, t.port, cmp.Or(database, user), user); found {
			return password
		}
	}
	return ""
}

// findPassword returns the field that follows the keys, in the first line that matches them.
func findPassword(file string, keys ...string) (password string, found bool) {
	for line := range strings.Lines(file) {
		rest := strings.TrimLeft(strings.TrimRight(line, "\r\n"), " \t")
		found = !strings.HasPrefix(rest, "#")
		for _, key := range keys {
			wildcard := strings.HasPrefix(rest, "*:")
			field, after, complete := cutField(rest)
			found = found && complete && (wildcard || field == key)
			rest = after
		}
		if found {
			password, _, _ = cutField(rest)
			return password, true
		}
	}
	return "", false
}

// cutField cuts text at its first colon without a backslash, and removes the escapes from the field before it.
func cutField(text string) (field, rest string, found bool) {
	var b strings.Builder
	for i := 0; i < len(text); i++ {
		switch {
		case text[i] == ':':
			return b.String(), text[i+1:], true
		case text[i] == '\\' && i+1 < len(text):
			i++
		}
		b.WriteByte(text[i])
	}
	return b.String(), "", false
}
