package pgpool

import (
	"strings"
	"testing"
)

// A password is found under the name that it was written with, whatever characters both have.
func FuzzPasswordFile(f *testing.F) {
	f.Add("app", "secret")
	f.Add(`a:\`, `:b\ `)
	f.Add("*", "")
	escape := strings.NewReplacer(`\`, `\\`, ":", `\:`, "*", `\*`).Replace
	f.Fuzz(func(t *testing.T, user, password string) {
		if strings.ContainsAny(user+password, "\r\n") {
			return
		}
		file := "#:*:comment\nshort\n*:" + escape(user) + ":" + escape(password) + "\n"
		if got, found := findPassword(file, "#", user); !found || got != password {
			t.Errorf("%q: got %q, %t", file, got, found)
		}
		if got, found := findPassword(file, "#", user+"x"); found {
			t.Errorf("%q: got %q for another user", file, got)
		}
	})
}
