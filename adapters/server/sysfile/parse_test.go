package sysfile

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/results"
	"nines/testbed/support/golden"
)

// minimal is a valid file of three lines, so that what a test appends starts at line 4.
const minimal = "format: 1\nname: db\nclient: {protocol: etcd, port: 2379}\n"

// mistakes are invalid files, most with the line and column of their first error.
var mistakes = []struct{ name, text, at string }{
	{"empty", "", "1:1"},
	{"a scenario", "name: x\nsystems: [etcd]\n", "1:1"},
	{"a later format", "name: db\nformat: 2\nnews: 1\n", "2:9"},
	{"no client", "format: 1\nname: db\n", "1:1"},
	{"a name with a slash", "format: 1\nname: a/b\n", "2:7"},
	{"a misspelled field", minimal + "proceses: [db]\n", "4:1"},
	{"a misspelled inner field", minimal + "processes:\n  - comand: db\n", "5:5"},
	{"an unknown quorum", minimal + "quorum: most\n", "4:9"},
	{"a repeated field", minimal + "name: other\n", "4:1"},
	{"a tab", minimal + "processes:\n\t- db\n", "5:1"},
	{"an unquoted template", minimal + "env:\n  A: {{.Host}}\n", ""},
	{"a template in a flow list", minimal + "processes:\n  - command: [db, --bind={{.Host}}]\n", ""},
	{"an unknown value", minimal + "files:\n  a: |\n    one\n    {{.Hots}}\n", "7:1"},
	{"an unknown value in a branch not taken", minimal + "files:\n  a: '{{if false}}{{$.Port}}{{end}}'\n", "5:6"},
	{"an unknown setting", minimal + "settings: {sync: 1}\nprocesses: ['db {{.Settings.synk}}']\n", "5:13"},
	{"an unknown function", minimal + "files:\n  a: |\n    {{jsno .Hosts}}\n", "6:1"},
	{"an open if", minimal + "processes: ['db {{if .ID}}']\n", "4:13"},
	{"the dot in a range", minimal + "files: {a: '{{range .Hosts}}{{.Dir}}{{end}}'}\n", ""},
	{"an endless template", minimal + "files: {a: '{{range 99999}}{{range 99999}}{{end}}{{end}}'}\n", "4:12"},
	{"a string that doubles", minimal + `files: {a: '{{$s := "x"}}{{range 27}}{{$s = printf "%s%s" $s $s}}{{end}}'}`, ""},
	{"a conflict for a write", "format: 1\nname: db\nclient: {protocol: http, write: {put: /, conflict: 409}}\n", ""},
	{"a node's value in the client", "format: 1\nname: db\nclient: {protocol: etcd, port: '{{.ID}}'}\n", "3:32"},
	{"a bad port", "format: 1\nname: db\nclient: {protocol: etcd, port: 70000}\n", "3:32"},
	{"an unknown protocol", "format: 1\nname: db\nclient: {protocol: postgress}\n", ""},
	{"an unknown option", "format: 1\nname: db\nclient: {protocol: etcd, options: {raeds: x}}\n", "3:9"},
	{"a reserved setting", minimal + "settings: {version: 1}\n", "4:12"},
	{"a bad regular expression", minimal + "health: {get: /, match: '(a'}\n", "4:25"},
	{"an address without a group", minimal + "leader: {get: /, address: 'a'}\n", "4:27"},
	{"two kinds of check", minimal + "ready: {get: /, command: x}\n", "4:8"},
	{"a URL without a scheme", minimal + "ready: {get: '{{.Host}}:80/x'}\n", "4:14"},
	{"a query that every node passes", minimal + "leader: {query: status}\n", "4:9"},
	{"a switchover without a leader", minimal + "switchover: {post: /x}\n", "4:13"},
	{"a value that was not captured", minimal + "setup: ['echo {{.Vars.key}}']\n", "4:9"},
	{"a misspelled step of a replacement", minimal + "replace: {promot: x}\n", "4:11"},
	{"a value that a later step captures", minimal + "replace:\n  remove: 'x {{.Vars.id}}'\n  add: {command: x, match: '(?P<id>.)'}\n", "5:11"},
	{"a step on the stopped node", minimal + "replace: {add: {command: x, nodes: target}}\n", "4:16"},
	{"a bad done_if", minimal + "replace: {add: {command: x, done_if: '('}}\n", "4:38"},
	{"a replacement that names no leader", minimal + "replace: {init: 'x {{.Leader.Host}}'}\n", "4:17"},
	{"a new node's file below a file", minimal + "files: {a: x}\nreplace: {files: {a/b: y}}\n", "5:19"},
	{"rejoin without replace", minimal + "processes: [{command: db, rejoin: --join}]\n", "4:35"},
	{"blank phrase of a state transfer", minimal + "state_transfer: {begins: [copying, ' ']}\n", "4:36"},
	{"caught_up on a leader that is not checked", minimal + "caught_up: {get: /, nodes: leader}\n", "4:12"},
	{"a path above the node", minimal + "files: {a/../../x: y}\n", "4:9"},
	{"an absolute path", minimal + "files: {/etc/x: y}\n", "4:9"},
	{"data outside the node", minimal + "processes: [{command: db, data: ['../*']}]\n", "4:34"},
	{"a file below a file", minimal + "files: {a: x, a/b: y}\n", "4:15"},
	{"shell syntax", minimal + "processes: ['db {{.Host}} > log']\n", "4:13"},
	{"a template in sh -c", minimal + "init:\n  - env A=1 bash -ec 'echo {{.Host}}'\n", "5:5"},
	{"a template after a shell option", minimal + "init:\n  - bash -co pipefail 'echo {{.Host}}'\n", "5:5"},
	{"a template in a script", minimal + "files:\n  run: |\n    #!/usr/bin/env bash\n    db {{.Host}}\n", "7:1"},
	{"a node without a process", minimal + "processes: [{command: db, nodes: [n1, n3]}]\n", "4:13"},
	{"two processes of one name", minimal + "processes: [db a, db b]\n", "4:19"},
	{"a wrong guarantee", minimal + "guarantees: {durability: powerloss}\n", "4:26"},
	{"a duration without a unit", minimal + "start_timeout: 30\n", "4:16"},
	{"probes turned off", minimal + "probes: {rate: 0}\n", "4:16"},
	{"a probe rate that is no number", minimal + "probes: {rate: NaN}\n", "4:16"},
	{"a probe rate without its field", minimal + "probes: 5\n", "4:9"},
	{"one shard", minimal + "shards: [{name: a, nodes: [n1]}]\n", "4:9"},
	{"a shard without a name", withShard("nodes: [n3]"), "6:5"},
	{"a repeated shard", withShard("name: a, nodes: [n3]"), "6:12"},
	{"a shard that no fault can name", withShard("name: 'us east', nodes: [n3]"), "6:12"},
	{"a shard named like a node", withShard("name: n3, nodes: [n3]"), "6:12"},
	{"an unknown node in a shard", withShard("name: b, nodes: [db3]"), "6:23"},
	{"a node twice in a shard", withShard("name: b, nodes: [n3, n3]"), "6:27"},
	{"a node in two shards", withShard("name: b, nodes: [n2]"), "6:23"},
	{"a node in no shard", withShard("name: b, nodes: [n4]"), "5:5"},
	{"a shard that nothing serves", withShard("name: b"), "6:5"},
	{"a leader without nodes", withShard("name: b") + "routers: all\nleader: {get: /}\n", "6:5"},
	{"a key template without the key", withShard("name: b, nodes: n3, key: b"), "6:31"},
	{"a key template with a part of the key", withShard("name: b, nodes: n3, key: 'b{{slice .Key 8}}'"), "6:31"},
	{"text after the key", withShard("name: b, nodes: n3, key: '{{.Key}}{b}'"), "6:31"},
	{"the key twice", withShard("name: b, nodes: n3, key: '{{.Key}}{{.Key}}'"), "6:31"},
	{"text that ends a URL's path", withShard("name: b, nodes: n3, key: 'b?{{.Key}}'"), "6:31"},
	{"the keys of another shard", withShard("name: b, nodes: n3, key: 'a/{{.Key}}'"), "6:5"},
	{"keys that a router cannot tell apart", minimal + "shards: [{name: a}, {name: b}]\nrouters: all\n", "4:21"},
	{"routers without shards", minimal + "routers: all\n", "4:10"},
	{"a shard in a template without shards", minimal + "processes: ['db {{.Shard.Name}}']\n", "1:1"},
	{"shards of a broker", "format: 1\nname: db\nclient: {protocol: amqp}\n" + twoShards, "5:3"},
	{"shards and a route", "format: 1\nname: db\nclient: {protocol: etcd, options: {route: hosts}}\n" + twoShards, "5:3"},
}

// positioned matches the start of every line of an error.
var positioned = regexp.MustCompile(`^db\.yaml(:\d+(:\d+)?)?: `)

func TestMistakes(t *testing.T) {
	t.Parallel()
	messages := golden.Open(t)
	for _, c := range mistakes {
		_, err := Parse("db.yaml", []byte(c.text))
		messages.Error(t, c.name, err)
		if text := fmt.Sprint(err); !positioned.MatchString(text) || c.at != "" && !strings.Contains(text, "db.yaml:"+c.at+": ") {
			t.Errorf("%s: error %v\nwant a position %s", c.name, err, c.at)
		}
	}
}

func TestAllMistakesAreReported(t *testing.T) {
	_, err := Parse("db.yaml", []byte(minimal+"start: serial\nprocesses: [{command: db, ports: [0]}]\n"))
	if err == nil || !strings.HasPrefix(err.Error(), "db.yaml:4:8: ") || !strings.Contains(err.Error(), "\ndb.yaml:5:35: ") {
		t.Errorf("error %v, want one for line 4 and one for line 5", err)
	}
}

func mustParse(t *testing.T, text string) *File {
	t.Helper()
	f, err := Parse(filepath.Join(t.TempDir(), "db.yaml"), []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestCommandWords(t *testing.T) {
	const hostile = `a b; $(touch x) "c' {{.Host}}`
	for _, c := range []struct {
		command string
		want    []string
	}{
		{`db --v {{.Settings.v}} -x={{.Settings.v}}`, []string{"db", "--v", hostile, "-x=" + hostile}},
		{`db {{ join .Names " }} " }} 'a b'`, []string{"db", "n1 }} n2 }} n3", "a b"}},
		{`db {{range .Peers}} -p {{.Name}}:1 {{end}} last`, []string{"db", "-p", "n1:1", "-p", "n3:1", "last"}},
		{`db {{if eq .ID 1}}--new{{end}} {{.Settings.no_value}} "{{.Settings.no_value}}" ""`, []string{"db", "", ""}},
		{`sh -c 'echo "$1" | cat' sh {{add .Index 10}}`, []string{"sh", "-c", `echo "$1" | cat`, "sh", "11"}},
		{`sh start.sh -config {{.Name}}`, []string{"sh", "start.sh", "-config", "n2"}},
		{`[db, "a b", "{{.Settings.v}}", "", "{{if false}}x{{end}}", 5]`, []string{"db", "a b", hostile, "", "5"}},
		{"|\n      db a \\\n        b\n      c", []string{"db", "a", "b", "c"}},
	} {
		f := mustParse(t, minimal+"settings: {v: x, no-value: ''}\nprocesses:\n  - command: "+c.command+"\n")
		got, err := f.Processes[0].Command.render(f.sampleValues(map[string]string{"v": hostile}, 3)[1])
		if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s: %q (%v), want %q", c.command, got, err, c.want)
		}
	}
}

func TestQuorumFollowsSettings(t *testing.T) {
	f := mustParse(t, minimal+"settings: {acks: 1}\nquorum: majority/{{.Settings.acks}} of 5\n")
	if r, err := f.DeclaredQuorum(map[string]string{"acks": "2"}); err != nil || r.String() != "majority/2 of 5" {
		t.Errorf("got %q, %v", r, err)
	}
	if f.CheckQuorum(nil, 4) == nil || f.CheckQuorum(nil, 5) != nil {
		t.Error("five voters must fit five nodes, and no fewer")
	}
}

func TestGuaranteesFollowSettings(t *testing.T) {
	f := mustParse(t, minimal+"settings:\n  w: majority # The write concern.\n"+
		"guarantees: {reads: linearizable, durability: '{{if eq .Settings.w \"majority\"}}crash{{else if eq .Settings.w \"x\"}}y{{end}}'}\n")
	if want := (Setting{"w", "majority", "The write concern"}); f.Settings[0] != want {
		t.Errorf("setting %+v, want %+v", f.Settings[0], want)
	}
	for w, durability := range map[string]string{"majority": "crash", "1": ""} {
		if got, err := f.Declared(map[string]string{"w": w}); err != nil || got != (results.Declared{Reads: "linearizable", Durability: durability}) {
			t.Errorf("w=%s: %+v (%v)", w, got, err)
		}
	}
	err := f.Validate(map[string]string{"w": "x"}, 3)
	golden.Open(t).Error(t, "an unknown level", err)
	if !strings.Contains(fmt.Sprint(err), "db.yaml:6:47: ") {
		t.Errorf("a setting that leads to an unknown level: %v", err)
	}
}

func TestUsesCountsOnlyTemplates(t *testing.T) {
	f := mustParse(t, minimal+"# password: {{.Secret}}\nprocesses: ['db .SecretID {{range .Hosts}}{{$.ElectionMS}}{{end}}']\n")
	if f.Uses("Secret") || !f.Uses("ElectionMS") {
		t.Errorf("uses Secret: %v, ElectionMS: %v; want only ElectionMS", f.Uses("Secret"), f.Uses("ElectionMS"))
	}
}

// The fragments of the guide are valid once the required fields are added.
func TestGuideExamples(t *testing.T) {
	page, err := os.ReadFile("../../../docs/guides/test-your-own-system.md")
	if err != nil {
		t.Fatal(err)
	}
	blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(string(page), -1)
	leaders := regexp.MustCompile("(?m)^\\| `(\\w+)` \\| `(leader: .*)` \\|$").FindAllStringSubmatch(string(page), -1)
	if len(blocks) < 5 || len(leaders) < 5 {
		t.Fatalf("found only %d examples and %d leader checks", len(blocks), len(leaders))
	}
	for _, b := range blocks {
		switch text := b[1]; {
		case strings.HasPrefix(text, "name:"): // a scenario
		case strings.HasPrefix(text, "format:"):
			mustParse(t, text+"client: {protocol: etcd}\n")
		case strings.HasPrefix(text, "client:"):
			mustParse(t, "format: 1\nname: db\nsettings: {reads: stale}\n"+text)
		default:
			mustParse(t, minimal+text)
		}
	}
	for _, row := range leaders {
		mustParse(t, fmt.Sprintf("format: 1\nname: db\nclient: {protocol: %s}\n%s\n", row[1], row[2]))
	}
}

// The examples of the reference are valid, alone or after the required fields.
func TestReferenceExamples(t *testing.T) {
	page, err := os.ReadFile("../../../docs/system-files.md")
	if err != nil {
		t.Fatal(err)
	}
	blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(string(page), -1)
	if len(blocks) < 5 {
		t.Fatalf("found only %d examples", len(blocks))
	}
	for _, b := range blocks {
		text := b[1]
		if strings.HasPrefix(text, "systems:") { // a scenario
			continue
		}
		if strings.HasPrefix(text, "client:") {
			text = "format: 1\nname: db\n" + text
		} else if !strings.HasPrefix(text, "format:") {
			text = minimal + "leader: {get: /}\n" + text
		}
		mustParse(t, text)
	}
}

func TestNestedAliasesAreBounded(t *testing.T) {
	t.Parallel()
	text := minimal + "x-w: &w [" + strings.Repeat("a, ", 1000) + "]\nx-p: &p {command: *w}\ninit: [" + strings.Repeat("*p, ", 10_000) + "]\n"
	_, err := Parse("db.yaml", []byte(text))
	if err == nil {
		t.Fatal("the file was accepted")
	}
	first, _, _ := strings.Cut(err.Error(), "\n")
	golden.Open(t).Check(t, "ten million words", first)
}

// FuzzParse checks that every error has a position, and that no file of a node lies outside its directory.
func FuzzParse(f *testing.F) {
	for _, c := range mistakes {
		if c.name != "a string that doubles" && c.name != "an endless template" { // these and their mutations are slow
			f.Add(c.text)
		}
	}
	f.Add(fmt.Sprintf(fakeFile, "db"))
	f.Add(minimal + twoShards + "routers: [n5]\nprocesses: ['db {{.Shard.First.Host}}']\n")
	f.Add(minimal + "leader: {get: /}\ncaught_up: {get: /, nodes: leader}\nprocesses: [{command: db, rejoin: '{{.Leader.Host}}'}]\n" +
		"replace: {stop: before-remove, remove: {get: /, done_unless: a, match: '(?P<id>.)'}, files: {a: '{{.Vars.id}}'}, init: [], join: x}\n")
	f.Fuzz(func(t *testing.T, text string) {
		file, err := Parse("db.yaml", []byte(text))
		if err != nil {
			if !positioned.MatchString(err.Error()) {
				t.Errorf("an error without a position: %v", err)
			}
			return
		}
		files := file.Files
		if file.Replace != nil {
			files = slices.Concat(files, file.Replace.Files)
		}
		for _, written := range files {
			if !filepath.IsLocal(written.Path) {
				t.Errorf("accepted the path %q", written.Path)
			}
		}
	})
}
