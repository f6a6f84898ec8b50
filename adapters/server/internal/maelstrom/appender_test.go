package maelstrom

import (
	"slices"
	"strings"
	"testing"
)

func TestAppender(t *testing.T) {
	const first = `n1 {"term": 1, "entries": []}`
	for name, c := range map[string]struct {
		messages []string
		want     string
	}{
		"a candidate has not won":       {[]string{first, `n2 {"term":2}`, `n3 {"term":2}`}, "n1"},
		"its first append":              {[]string{first, `n2 {"term":2,"entries":null}`, first}, "n2"},
		"entries before the term":       {[]string{first, `n2 {"entries":[{"term":1}],"term":2}`}, "n2"},
		"every message has the field":   {[]string{first, `n2 {"term":1,"entries":null}`, `n3 {"term":2,"entries":null}`}, ""},
		"heartbeats omit the field":     {append([]string{first, `n1 {"term":7}`}, slices.Repeat([]string{`n2 {"term":2}`}, 13)...), ""},
		"no terms":                      {[]string{`n1 {"ballot":1,"entries":[]}`}, ""},
		"the cluster has lost its term": {[]string{`n2 {"term":9,"entries":[]}`, "n2 restarts", first}, "n1"},
	} {
		a := appender{nodes: 3}
		for _, m := range c.messages {
			if from, line, _ := strings.Cut(m, " "); line == "restarts" {
				a.restart(from)
			} else {
				a.send(from, []byte(line))
			}
		}
		if got, _ := a.leader(); got != c.want {
			t.Errorf("%s: the leader is %q, want %q", name, got, c.want)
		}
	}
}
