package cmd

import (
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/internal/run/assembly"
)

type schemaCmd struct{}

// Help returns the details for nines schema --help.
func (schemaCmd) Help() string {
	return `Save the schema next to your scenario. The first line of nines init points editors that use yaml-language-server at it, ` +
		`for completion, documentation and validation without network access. ` +
		`The schema checks names, types and ranges. To check how fields fit together, use nines run --dry-run.` +
		examples("nines schema > nines.schema.json") + exitCodes(nil)
}

func (schemaCmd) Run(t console.Terminal) error {
	data, err := scenario.JSONSchema(assembly.Catalog())
	if err != nil {
		return err
	}
	_, err = t.Out.Write(data)
	return err
}
