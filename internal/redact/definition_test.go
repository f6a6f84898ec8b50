package redact

import (
	"strings"
	"testing"
)

func TestHideSystemFile(t *testing.T) {
	const text = `systems:
  - system: /x/db.yaml
    token: given-in-the-scenario
    definition: |
      name: mongodb
      settings:
        password: hunter2abc
      env: {ROOT_PASSWORD: mongodb, TOKEN: "{{.Settings.token}}"}
      processes:
        - command: mongodb --password={{.Settings.password}} {{if .Settings.auth}}-a{{end}}
      setup: [adduser admin hunter2abc]
      client: {protocol: mongodb, password: "{{.Secret}}"}
`
	s := new(Secrets)
	hidden, err := s.HideScenario([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	for _, secret := range []string{"given-in-the-scenario", "hunter2abc", "ROOT_PASSWORD: mongodb"} {
		if strings.Contains(string(hidden), secret) {
			t.Errorf("%q remains in\n%s", secret, hidden)
		}
	}
	for _, kept := range []string{"name: mongodb\n", `TOKEN: "{{.Settings.token}}"`, "command: mongodb --password={{.Settings.password}} {{if .Settings.auth}}-a{{end}}",
		`{protocol: mongodb, password: "{{.Secret}}"}`} {
		if !strings.Contains(string(hidden), kept) {
			t.Errorf("%q is missing in\n%s", kept, hidden)
		}
	}
	revealed, err := s.RevealScenario(hidden)
	if err != nil || strings.Join(strings.Fields(string(revealed)), " ") != strings.Join(strings.Fields(text), " ") {
		t.Errorf("revealed (%v):\n%s", err, revealed)
	}
}
