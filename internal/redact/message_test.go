package redact

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestMessageKeepsOurWords(t *testing.T) {
	var s Secrets
	s.Learn("# requirepass must be set\n")
	for _, text := range []string{
		`unknown template value "Secret": there are Key, Value`,
		`unknown field "password": did you mean "port"? There are user, port`,
		`unknown setting "api_token": declare it, with its default, under settings`,
		`db.yaml:3:1: db_password: want a single value`,
		`password: want "a" or "b"`,
		`open my-secret: permission denied`,
		`NINES_HTTP_AUTHORIZATION: invalid header value`,
		`--token needs a value, and --password is ignored`,
		`config: requirepass must be set by nines`,
	} {
		if s.Text(text) == text {
			t.Errorf("nothing in %s looks like a secret", text)
		}
		if got := s.Message(text); got != text {
			t.Errorf("%s\nbecomes %s", text, got)
		}
	}
}

func TestMessageMasksSecrets(t *testing.T) {
	var s Secrets
	s.LearnArgs([]string{"PGPASSWORD=master", "TOKEN=sesame"})
	for _, form := range append(slices.DeleteFunc(slices.Clone(secretForms), func(form string) bool { return strings.Contains(form, "«two words»") }),
		`run redis-cli -a «master» ping: exit status 1`,
		`no node accepts «sesame»`,
		"no node\n  command: adduser app «master»\n  last output:\n    hello\n    bad login «master»",
		`password: want a value such as token=«abc123»`,
		`password: «open zebra42»`,
		`--password=«there» is wrong`,
	) {
		if text, want := marked(form); s.Message(text) != want {
			t.Errorf("%s\n got %s\nwant %s", text, s.Message(text), want)
		}
	}
}

func TestMayBeSecret(t *testing.T) {
	for text, want := range map[string]bool{"token=abcd": true, "unseal_key=abcd": true, "t=hvs.CAESIJ": true, "role=follower": false, "id=1234": false} {
		if name, value, _ := strings.Cut(text, "="); MayBeSecret(name, value) != want {
			t.Errorf("%s: want %v", text, want)
		}
	}
}

var nameVerb = regexp.MustCompile(`%[sq]: [a-z]+ [a-z]+ `)

// No message is damaged if the name that it complains about is that of a secret.
func TestOurMessages(t *testing.T) {
	tried := 0
	eachLiteral(t, func(text string) {
		for _, part := range nameVerb.FindAllString(text, -1) {
			message := strings.NewReplacer("%s", "api_token", "%q", `"Secret"`).Replace(part)
			if tried++; (*Secrets)(nil).Message(message) != message {
				t.Errorf("%q is redacted in %q", message, text)
			}
		}
	})
	if tried < 50 {
		t.Errorf("found only %d messages", tried)
	}
}

// eachLiteral visits the string literals of the product that are sentences.
func eachLiteral(t *testing.T, visit func(text string)) {
	err := filepath.WalkDir("../..", func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && path != "../.." && (strings.Contains(d.Name(), "test") || strings.HasPrefix(d.Name(), ".")) {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		var s scanner.Scanner
		s.Init(token.NewFileSet().AddFile(path, -1, len(source)), source, nil, 0)
		for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
			if text, _ := strconv.Unquote(literal); kind == token.STRING && strings.Contains(text, " ") {
				visit(text)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
