package scenario

import (
	"cmp"
	"regexp"
	"strings"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/redact"
	"nines/internal/tree"
)

// ConfigOptions returns the options in the config of each process, for a report to say how two systems differ. A name is
// the innermost key in YAML, and the first word of a line in any other format. A repeated name gets all its values.
func (y System) ConfigOptions() map[string]string {
	options := map[string]string{}
	for process, o := range y.Overrides {
		add := func(name, value string) {
			name = strings.TrimSuffix("config."+process, ".") + "." + name
			options[name] = strings.TrimSpace(options[name] + " " + value)
		}
		var walk func(name string, n *yaml.Node)
		walk = func(name string, n *yaml.Node) {
			if n.Kind == yaml.ScalarNode {
				add(name, n.Value)
			}
			for i, child := range n.Content {
				if n.Kind != yaml.MappingNode {
					walk(name, child)
				} else if i%2 == 1 {
					walk(n.Content[i-1].Value, child)
				}
			}
		}
		text := redact.Text(o.Config)
		if root, err := tree.Parse("config", []byte(text)); err == nil && root != nil && root.Kind == yaml.MappingNode {
			walk("", root)
			continue
		}
		for _, line := range configLine.FindAllStringSubmatch(text, -1) {
			add(line[1], cmp.Or(strings.TrimSpace(line[2]), "on"))
		}
	}
	return options
}

var configLine = regexp.MustCompile(`(?m)^[ \t]*(\w[\w.-]*)[ \t=:]*(.*?)(?:[ \t]#.*)?$`)
