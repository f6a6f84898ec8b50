package conventions

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A document is a Markdown file.
type document struct {
	name string // relative to the module, with slashes
	text string
}

func documents(t *testing.T) []document {
	t.Helper()
	var out []document
	for _, name := range textFiles(t, ".md") {
		if strings.Contains(name, "results/") { // skip generated reports
			continue
		}
		out = append(out, document{name, read(t, name)})
	}
	if len(out) < 5 {
		t.Fatalf("found only %d documents: %v", len(out), out)
	}
	return out
}

func read(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(name)))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

var (
	link = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	code = regexp.MustCompile("(?ms)^```.*?^```|`[^`\n]*`")
)

// TestLinks checks that links within the repository lead to existing files and headings.
func TestLinks(t *testing.T) {
	for _, d := range documents(t) {
		for _, m := range link.FindAllStringSubmatch(code.ReplaceAllString(d.text, ""), -1) {
			target, heading, _ := strings.Cut(m[1], "#")
			if strings.Contains(target, "://") {
				continue
			}
			name := d.name
			if target != "" {
				name = path.Join(path.Dir(d.name), target)
			}
			if _, err := os.Stat(filepath.Join(root, filepath.FromSlash(name))); err != nil {
				t.Errorf("%s: links to %s: %v", d.name, m[1], err)
			} else if heading != "" && path.Ext(name) == ".md" && !slices.Contains(anchors(read(t, name)), heading) {
				t.Errorf("%s: links to %s, which has no such heading", d.name, m[1])
			}
		}
	}
}

// TestIndexListsEveryPage checks that the README links to the manual's index, and the index to every page under docs.
func TestIndexListsEveryPage(t *testing.T) {
	const index = "docs/README.md"
	if !slices.Contains(linkedFiles(t, "README.md"), index) {
		t.Errorf("README.md does not link to %s", index)
	}
	listed := linkedFiles(t, index)
	for _, d := range documents(t) {
		if strings.HasPrefix(d.name, "docs/") && d.name != index && !slices.Contains(listed, d.name) {
			t.Errorf("%s: list it in %s", d.name, index)
		}
	}
}

func TestReadmeShowsTheComposeExample(t *testing.T) {
	const example = "docs/example/compose/failover.yaml"
	if !strings.Contains(read(t, "README.md"), "```yaml\n"+read(t, example)+"```") {
		t.Errorf("README.md does not show %s as it is", example)
	}
}

// linkedFiles returns the files to which a document links, relative to the module.
func linkedFiles(t *testing.T, name string) (files []string) {
	t.Helper()
	for _, m := range link.FindAllStringSubmatch(code.ReplaceAllString(read(t, name), ""), -1) {
		target, _, _ := strings.Cut(m[1], "#")
		files = append(files, path.Join(path.Dir(name), target))
	}
	return files
}

var (
	block    = regexp.MustCompile("(?ms)^```.*?^```")
	headline = regexp.MustCompile("(?m)^#+ (.+)$")
	unsaid   = regexp.MustCompile(`[^\p{L}\p{N}_ -]`)
)

// anchors returns the link anchors of a document's headings.
func anchors(text string) (names []string) {
	for _, m := range headline.FindAllStringSubmatch(block.ReplaceAllString(text, ""), -1) {
		names = append(names, strings.ReplaceAll(unsaid.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-"))
	}
	return names
}

// A quote is a Go code block in a document. A comment on the line before it must
// name a file that contains the code verbatim, so that it compiles and cannot
// go out of date.
//
//	<!-- from path/of/file.go -->
//	```go
//	code
//	```
type quote struct{ from, code string }

var (
	goBlock = regexp.MustCompile("(?ms)^(<!-- from (\\S+) -->\n)?```go\n(.*?)^```")
	// anyGo finds blocks that goBlock does not, such as indented ones.
	anyGo = regexp.MustCompile("(?m)^[ \t>]*(```|~~~)[ \t]*(go|golang)\\b")
)

func quotes(text string) ([]quote, error) {
	var out []quote
	for _, m := range goBlock.FindAllStringSubmatch(text, -1) {
		if m[2] == "" {
			return nil, fmt.Errorf("a block of Go does not say where it is from: %.60q", m[3])
		}
		out = append(out, quote{m[2], m[3]})
	}
	if n := len(anyGo.FindAllString(text, -1)); n != len(out) {
		return nil, fmt.Errorf("%d of %d blocks of Go are not at the beginning of a line, or not closed", n-len(out), n)
	}
	return out, nil
}

func TestQuotes(t *testing.T) {
	n := 0
	for _, d := range documents(t) {
		qs, err := quotes(d.text)
		if err != nil {
			t.Errorf("%s: %v", d.name, err)
		}
		for _, q := range qs {
			n++
			if !strings.Contains(read(t, q.from), q.code) {
				t.Errorf("%s: quotes what is not in %s:\n%s", d.name, q.from, q.code)
			}
		}
	}
	if n == 0 {
		t.Error("no document quotes any code")
	}
}

func TestQuotesAreFound(t *testing.T) {
	for text, want := range map[string]int{
		"a\n<!-- from a.go -->\n```go\nx\n```\nb\n<!-- from b.go -->\n```go\ny\n```\n": 2,
		"```sh\nmake\n```\n":                                  0,
		"```go\nx\n```\n":                                     -1,
		"<!-- from a.go -->\n\n```go\nx\n```\n":               -1,
		"- item\n  <!-- from a.go -->\n  ```go\n  x\n  ```\n": -1,
	} {
		qs, err := quotes(text)
		if (err != nil) != (want < 0) || err == nil && len(qs) != want {
			t.Errorf("%q: %d quotes, %v; want %d", text, len(qs), err, want)
		}
	}
}

// TestDecisions checks that the decision records are numbered consecutively and are not empty.
func TestDecisions(t *testing.T) {
	records := strings.Split(read(t, "docs/adr/README.md"), "\n## ")[1:]
	for i, r := range records {
		title, text, _ := strings.Cut(r, "\n")
		if want := fmt.Sprintf("%d. ", i+1); !strings.HasPrefix(title, want) {
			t.Errorf("%q: want %q before the title", title, want)
		}
		if len(strings.Fields(text)) < 20 {
			t.Errorf("%q: does not say why", title)
		}
	}
	if len(records) == 0 {
		t.Error("found no decisions")
	}
}
