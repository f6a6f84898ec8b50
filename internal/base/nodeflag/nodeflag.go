// Package nodeflag names the systems that the flag --maelstrom defines. They have the text of a system
// file, but no file. Their name takes the place of its path in scenarios and messages.
package nodeflag

import "strings"

const prefix = "--maelstrom "

// Name returns the name of the system whose nodes run a command.
func Name(command string) string { return prefix + command }

// Command reverses [Name]. ok is false for the name of any other system.
func Command(name string) (command string, ok bool) { return strings.CutPrefix(name, prefix) }
