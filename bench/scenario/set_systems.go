package scenario

import (
	yaml "go.yaml.in/yaml/v4"

	"nines/internal/tree"
)

// selectByLabel returns the override of a list of systems, in which each label from the old list stands for
// its entry there, with all settings. The name of a system or a file keeps its meaning, even if it is a label too.
func (d *decoder) selectByLabel(old, override *yaml.Node) *yaml.Node {
	if override.Kind == yaml.SequenceNode {
		for i, item := range override.Content {
			override.Content[i] = d.selectByLabel(old, item)
		}
	}
	name := override.Value
	if override.Kind != yaml.ScalarNode || isNull(override) || IsSystemFile(name) || d.cat.system(name) != nil {
		return override
	}
	entries := []*yaml.Node{old}
	if list := tree.Resolve(old); list.Kind == yaml.SequenceNode {
		entries = list.Content
	}
	for _, entry := range entries {
		if hasLabel(tree.Resolve(entry), name) {
			return entry
		}
	}
	return override
}

func hasLabel(entry *yaml.Node, label string) bool {
	slot := fieldSlot(entry, "label")
	return slot != nil && tree.Resolve(*slot).Value == label
}
