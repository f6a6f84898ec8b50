package assembly_test

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	yaml "go.yaml.in/yaml/v4"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
)

// schemaValidator compiles the JSON Schema of scenarios with an independent library.
func schemaValidator(t *testing.T) func(text string) error {
	t.Helper()
	out, err := scenario.JSONSchema(assembly.Catalog())
	if err != nil {
		t.Fatal(err)
	}
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(out))
	if err != nil {
		t.Fatal(err)
	}
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource("nines.schema.json", doc); err != nil {
		t.Fatal(err)
	}
	schema, err := compiler.Compile("nines.schema.json")
	if err != nil {
		t.Fatal(err)
	}
	return func(text string) error {
		var v any
		if err := yaml.Load([]byte(text), &v); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		data, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		if v, err = jsonschema.UnmarshalJSON(bytes.NewReader(data)); err != nil {
			t.Fatal(err)
		}
		return schema.Validate(v)
	}
}

func TestSchemaAcceptsBuiltins(t *testing.T) {
	validate := schemaValidator(t)
	list, err := scenario.List()
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{
		"units": "systems: paxos\nduration: 5 minutes\nlinks: 20 ms\nload: {rate: 2k ops/s}\nprobes: {rate: 600/min}\n" +
			"workload: {value_size: 1KB, keys: 10k}\ndisk: {kind: memory, bandwidth: 1Gbit/s}",
		"template": string(scenario.Template()),
		"short forms": "x-step: &step {at: 2T, for: 1s}\nsystems: paxos\nprobes:\nbatch: {snapshot_every: 10_000}\nwarmup: 0\n" +
			"load: {rate: 60% of knee, knee: {paxos: 900}, forward: false}\nfaults: {<<: *step, fault: kill(n1)}",
	}
	for _, info := range list {
		_, data, err := scenario.Open(info.Name)
		if err != nil {
			t.Fatal(err)
		}
		texts[info.Name] = string(data)
	}
	for name, text := range texts {
		s, err := scenario.Parse(name, []byte(text), assembly.CatalogOfAnyMachine())
		if err != nil {
			t.Fatal(err)
		}
		if err := validate(text); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		s.Matrix = nil // YAML would write the matrix values as strings
		effective, err := s.YAML()
		if err != nil {
			t.Fatal(err)
		}
		if err := validate(string(effective)); err != nil {
			t.Errorf("%s with all defaults: %v", name, err)
		}
	}
}

// TestSchemaAcceptsDocs validates the YAML blocks of the docs that start with a scenario field.
func TestSchemaAcceptsDocs(t *testing.T) {
	validate := schemaValidator(t)
	fields, err := scenario.Fields(assembly.Catalog())
	if err != nil {
		t.Fatal(err)
	}
	yamlBlock := regexp.MustCompile("(?ms)^```yaml\n((?:#[^\n]*\n)*(\\w+):.*?)^```$")
	n := 0
	for name, page := range docPages(t) {
		for _, m := range yamlBlock.FindAllStringSubmatch(page, -1) {
			text := m[1]
			isWorkflow := strings.Contains(text, "\njobs:")
			if isWorkflow || !slices.ContainsFunc(fields, func(f scenario.Field) bool { return f.Path == m[2] }) {
				continue
			}
			if !strings.Contains("\n"+text, "\nsystems:") {
				text += "systems: [paxos]\n" // the block is an excerpt, so add the required field
			}
			n++
			if err := validate(text); err != nil {
				t.Errorf("%s:\n%s%v", name, text, err)
			}
		}
	}
	if n < 5 {
		t.Errorf("found only %d examples", n)
	}
}

// docPages returns the text of the README, the guide for contributors and each page of the docs.
func docPages(t *testing.T) map[string]string {
	t.Helper()
	repository := os.DirFS("../../..")
	texts := map[string]string{}
	for _, pattern := range []string{"*.md", "docs/*.md", "docs/*/*.md", "docs/*/*/*.md"} {
		names, _ := fs.Glob(repository, pattern) // the pattern is valid
		for _, name := range names {
			text, err := fs.ReadFile(repository, name)
			if err != nil {
				t.Fatal(err)
			}
			texts[name] = string(text)
		}
	}
	return texts
}

// TestSchemaRejectsMistakes checks that the JSON schema and the scenario parser both reject each invalid
// scenario.
func TestSchemaRejectsMistakes(t *testing.T) {
	validate := schemaValidator(t)
	texts := []string{
		"nodes: 3", "systems: [etcdraf]", "systems: [{label: a}]", "systems: [{system: etcdraft, prevot: false}]",
		"systems: [{system: hashiraft, checkquorum: false}]", "systems: [{system: paxos, args: [--x]}]", "systems: [{system: etcd, env: [A]}]",
	}
	for _, mistake := range []string{
		"duraton: 5s", "duration: 20", "duration: 5 weeks", "nodes: 0", "nodes: three", "nodes: 2.5", "name: my run", "time: simulated",
		"host: docker", "links: wan", "load: 500", "load: {rte: 5}", "load: {rate: -1}", "load: {rate: 5s}", "load: {arrivals: ramp}",
		"load: {forward: maybe}", "load: {burst: {times: 4}}", "workload: {name: ycsb-z}", "workload: {reads: 95}", "workload: {value_size: 1Kbit}",
		"timing: {election: 1000}", "faults: [kill(leader)]", "faults: [{at: 5s, fault: kill(leader)}]", "faults: [{at: 5s, for: 1s, fault: kil(leader)}]",
		"faults: [{at: 5s, for: 1s, fault: delay(n1, 5ms)}]", "matrix: {nodes: 3}", "matrix: {node: [3, 5]}", "matrix: {load.rate: [fast]}", "matrix: {seed: [1, 2]}",
	} {
		texts = append(texts, "systems: [paxos]\n"+mistake)
	}
	for _, text := range texts {
		if validate(text) == nil {
			t.Errorf("the schema accepts %q", text)
		}
		if _, err := scenario.Parse("bad.yaml", []byte(text), assembly.Catalog()); err == nil {
			t.Errorf("the parser accepts %q", text)
		}
	}
}

func TestSchemaAcceptsSystemFiles(t *testing.T) {
	validate := schemaValidator(t)
	if err := validate("systems: [db.yaml, {system: ../db, label: b, sync: 1}]"); err != nil {
		t.Error(err)
	}
	if validate("systems: [{system: db.yaml, guarantees: {reads: fast}}]") == nil {
		t.Error("an unknown guarantee of a system file was accepted")
	}
}
