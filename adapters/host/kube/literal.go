package kube

import "strings"

// Literal escapes a container's argument or the value of a variable, in which the kubelet would otherwise
// expand $(VAR) and reduce $$ to $.
func Literal(text string) string { return strings.ReplaceAll(text, "$", "$$") }

// Unescape reverses [Literal].
func Unescape(text string) string { return strings.ReplaceAll(text, "$$", "$") }
