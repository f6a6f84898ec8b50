package run

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/cmd/internal/overrides"
	"nines/internal/command"
	"nines/internal/redact"
	"nines/results"
)

// maelstromFile is the system file that --maelstrom stands for.
const maelstromFile = `format: 1
name: %s
description: A Maelstrom node
processes:
  - command: %s
client: {protocol: maelstrom}
guarantees: {reads: linearizable, durability: crash, isolation: strict-serializable}
`

// CheckMaelstrom validates --maelstrom.
func (c *Command) CheckMaelstrom() error {
	for _, text := range c.Maelstrom {
		if _, err := command.Words(text); err != nil {
			return fmt.Errorf("--maelstrom: %w", err)
		}
	}
	return nil
}

// maelstromChanges returns the overrides that add a system for each --maelstrom, after those of --systems.
func (c *Command) maelstromChanges() (all []overrides.Change) {
	var systems []string
	for _, name := range c.Systems {
		systems = append(systems, strconv.Quote(name))
	}
	taken := slices.Clone(c.Systems)
	for _, text := range c.Maelstrom {
		words, err := command.Words(text)
		if err != nil {
			return nil // CheckMaelstrom reports a malformed command
		}
		name := maelstromName(words, taken)
		taken = append(taken, name)
		// The system file exists only in the scenario, so messages name the command instead of a path.
		definition := fmt.Sprintf(maelstromFile, strconv.Quote(name), overrides.YAMLList(maelstromCommand(words)))
		systems = append(systems, fmt.Sprintf("{system: %q, definition: %q}", results.MaelstromSystem(redact.Text(strings.Join(strings.Fields(text), " "))), definition))
		all = append(all, overrides.Change{Flag: "--maelstrom", Path: "systems", Value: "[" + strings.Join(systems, ", ") + "]", Typed: text})
	}
	return all
}

// maelstromCommand returns the words of a command as templates. Words that name a file or directory get
// absolute paths, because a node runs in its own directory.
func maelstromCommand(words []string) (templates []string) {
	for i, word := range words {
		info, err := os.Stat(word)
		isFile := err == nil && (strings.ContainsAny(word, "./") || i == 0 && !info.IsDir())
		if isFile || i == 0 && strings.Contains(word, "/") { // a missing binary is reported by its path too
			if path, err := filepath.Abs(word); err == nil {
				word = path
			}
		}
		templates = append(templates, strings.ReplaceAll(word, "{{", `{{"{{"}}`))
	}
	return templates
}

var notInName = regexp.MustCompile(`[^a-z0-9]+`)

// maelstromName derives a system's name from the last file in its command, such as raft-py from
// "python3 raft.py".
func maelstromName(words, taken []string) string {
	file := words[0]
	for _, word := range words[1:] {
		if info, err := os.Stat(word); err == nil && !info.IsDir() {
			file = word
		}
	}
	base := strings.Trim(notInName.ReplaceAllString(strings.ToLower(filepath.Base(file)), "-"), "-")
	base = cmp.Or(base[:min(len(base), 40)], "node")
	name := base
	for n := 2; slices.Contains(taken, name); n++ {
		name = fmt.Sprintf("%s-%d", base, n)
	}
	return name
}
