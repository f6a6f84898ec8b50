// Package schema implements nines schema, which prints the JSON Schema of scenario files.
package schema

import (
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/console"
)

// Command is nines schema.
type Command struct{}

// Help returns the details for nines schema --help.
func (Command) Help() string {
	return `Save the schema next to your scenario. The first line of nines init points editors that use yaml-language-server at it, ` +
		`for completion, documentation and validation without network access. ` +
		`The schema checks names, types and ranges. To check how fields fit together, use nines run --dry-run.` +
		cmdline.Examples("nines schema > nines.schema.json") + cmdline.ExitCodes(nil)
}

// Run implements the command.
func (Command) Run(t console.Terminal, outside assembly.Outside) error {
	data, err := scenario.JSONSchema(assembly.Catalog(outside...))
	if err != nil {
		return err
	}
	_, err = t.Out.Write(data)
	return err
}
