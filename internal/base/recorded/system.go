package recorded

import "strings"

const maelstromPrefix = "--maelstrom "

// MaelstromSystem returns the name of the system that the flag --maelstrom defines with a command. Such a system has
// the text of a system file, but no file. Its name takes the place of the path in scenarios and messages.
func MaelstromSystem(command string) string { return maelstromPrefix + command }

// MaelstromCommand reverses [MaelstromSystem]. ok is false for the name of any other system.
func MaelstromCommand(name string) (command string, ok bool) {
	return strings.CutPrefix(name, maelstromPrefix)
}
