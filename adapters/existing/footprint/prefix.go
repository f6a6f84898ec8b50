// Package footprint accounts for the data that nines writes to an existing cluster: the key prefix that
// identifies it, its volume, the quota that it must stay below, and what a killed process leaves behind.
//
// This package is an implementation detail of nines.
package footprint

import (
	"crypto/rand"
	"maps"
	"net"
	"regexp"
	"runtime"
	"slices"
	"strings"
)

// Root is the start of every key prefix.
const Root = "nines/"

// NewPrefix returns a random key prefix for one watch or trial.
func NewPrefix() string { return Root + rand.Text()[:12] + "/" }

var (
	prefixName = regexp.MustCompile(`^nines[/_-]([A-Z2-7]{12})/?$`)
	keyName    = regexp.MustCompile(`^[0-9a-f]{16}$`)
)

// PrefixOf returns the prefix that a table, bucket or znode with this name would belong to.
func PrefixOf(name string) (prefix string, ok bool) {
	m := prefixName.FindStringSubmatch(name)
	if m == nil {
		return "", false
	}
	return Root + m[1] + "/", true
}

// AreKeys reports whether names is not empty and every name looks like a nines key without its prefix.
func AreKeys(names []string) bool {
	return len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool { return !keyName.MatchString(name) })
}

// ByPrefix groups keys by their prefix, sorted and without duplicates. It leaves out every prefix that
// has a key which nines cannot have written.
func ByPrefix(keys []string) map[string][]string {
	groups, foreign := make(map[string][]string), make(map[string]bool)
	for _, key := range slices.Compact(slices.Sorted(slices.Values(keys))) {
		if prefix, name, ok := Split(key); ok {
			groups[prefix], foreign[prefix] = append(groups[prefix], key), foreign[prefix] || !keyName.MatchString(name)
		}
	}
	maps.DeleteFunc(groups, func(prefix string, _ []string) bool { return foreign[prefix] })
	return groups
}

// Busiest returns the last 200 of the sorted keys. Probe keys sort last, so these keys best show whether
// the process that owns them is still writing.
func Busiest(keys []string) []string { return keys[max(0, len(keys)-200):] }

// Split splits a full key. ok is false unless it begins with a prefix from [NewPrefix].
func Split(key string) (prefix, name string, ok bool) {
	const length = len(Root) + 12 + 1
	if len(key) < length || !strings.HasPrefix(key, Root) {
		return "", "", false
	}
	prefix, ok = PrefixOf(key[:length])
	return prefix, key[length:], ok && prefix == key[:length]
}

// Claim marks a prefix as in use on this machine, until release is called or the process ends. It binds
// an abstract Unix socket, which the kernel releases even after SIGKILL. Only Linux has those.
func Claim(prefix string) (release func()) {
	if runtime.GOOS == "linux" {
		if c, err := net.ListenPacket("unixgram", "@"+prefix); err == nil {
			return func() { _ = c.Close() }
		}
	}
	return func() {}
}

// claimed reports whether a process on this machine holds a [Claim] on the prefix.
func claimed(prefix string) bool {
	if runtime.GOOS != "linux" {
		return false
	}
	c, err := net.Dial("unixgram", "@"+prefix)
	if err == nil {
		_ = c.Close()
	}
	return err == nil
}
