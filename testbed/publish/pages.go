package main

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// generatePages returns the text that each page with generated blocks should have, by its path below root.
func generatePages(root string) (map[string]string, error) {
	pages := map[string]string{}
	replace := func(page, name, block string) error {
		if pages[page] == "" {
			data, err := os.ReadFile(filepath.Join(root, page))
			if err != nil {
				return err
			}
			pages[page] = string(data)
		}
		begin := "<!-- published " + name + " -->\n"
		const end = "<!-- end -->\n"
		before, rest, _ := strings.Cut(pages[page], begin)
		old, after, found := strings.Cut(rest, end)
		if !found || strings.Contains(old, "<!--") {
			return fmt.Errorf("%s: want the lines %q and %q", page, begin, end)
		}
		pages[page] = before + begin + block + end + after
		return nil
	}
	for _, e := range excerpts() {
		block, err := e.generate(root)
		if err != nil {
			return nil, fmt.Errorf("%s, tables of %s: %w", e.page, e.part, err)
		}
		if err := replace(e.page, e.part, block); err != nil {
			return nil, err
		}
	}
	block, err := fidelityBlock(root)
	if err != nil {
		return nil, err
	}
	if err := replace("docs/protocols.md", "fidelity", block); err != nil {
		return nil, err
	}
	block, err = index(root)
	if err != nil {
		return nil, err
	}
	return pages, replace(publishedDir+"/README.md", "index", block)
}

func writePages(root string) error {
	pages, err := generatePages(root)
	if err != nil {
		return err
	}
	for name, text := range pages {
		if err := writeFile(filepath.Join(root, name), []byte(text)); err != nil {
			return err
		}
	}
	return nil
}

// generate returns the tables, followed by their origin.
func (e excerpt) generate(root string) (string, error) {
	dir := filepath.Join(root, publishedDir, e.part)
	if !exists(dir) {
		return fmt.Sprintf("No run is published. `make reference PARTS=%s` adds its table here.\n", e.part), nil
	}
	selected, err := selectParts([]string{e.part})
	if err != nil {
		return "", err
	}
	file := selected[0].files[0]
	data, err := os.ReadFile(filepath.Join(dir, file))
	if err != nil {
		return "", err
	}
	var block strings.Builder
	for _, selectCells := range e.tables {
		r := parseReport(string(data))
		t := selectCells(r)
		if r.err != nil {
			return "", r.err
		}
		block.WriteString(t.markdown() + "\n")
	}
	o, err := readOrigin(dir)
	if err != nil {
		return "", err
	}
	link := strings.Repeat("../", strings.Count(e.page, "/")) + path.Join(publishedDir, e.part, file)
	fmt.Fprintf(&block, "Measured with %s at revision %s (%s).\n", o.command(), o.revision(), o.machine())
	fmt.Fprintf(&block, "The [full report](%s) has the details.\n", link)
	return block.String(), nil
}

// index lists the published parts.
func index(root string) (string, error) {
	t := table{columns: []column{{heading: "Part"}, {heading: "Revision"}, {heading: "Machine"}, {heading: "Command"}}}
	for _, p := range parts() {
		dir := filepath.Join(root, publishedDir, p.name)
		if !exists(dir) {
			continue
		}
		o, err := readOrigin(dir)
		if err != nil {
			return "", err
		}
		t.rows = append(t.rows, row{
			"Part":     fmt.Sprintf("[`%s`](%s)", p.name, p.name),
			"Revision": o.revision(),
			"Machine":  o.machine(),
			"Command":  o.command(),
		})
	}
	return t.markdown() + "\n", nil
}
