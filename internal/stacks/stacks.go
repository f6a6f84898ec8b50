// Package stacks reads the runtime's dump of goroutines, to explain what they wait for.
package stacks

import (
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// A Goroutine is one entry of a dump.
type Goroutine struct {
	ID     string
	State  string // such as sync.Mutex.Lock
	Bubble string // the ID of its synctest bubble, if it has one
	// Stalled reports that it has not run since a garbage collection at least a minute ago.
	Stalled bool
	Text    string
}

var (
	header = regexp.MustCompile(`^goroutine (\d+) [^\[\n]*\[([^,\]\n]+)(, \d+ minutes)?(?:.*, synctest bubble (\d+))?`)
	call   = regexp.MustCompile(`(?m)^(\S+)\((.*)\)\n\t(.+):(\d+)`)
	// An argument that is followed by a question mark may be wrong.
	lockCall = regexp.MustCompile(`Mutex\)\.(?:lockSlow|R?Lock)\((0x[0-9a-f]+)\)`)
)

// Current returns the calling goroutine.
func Current() Goroutine { return parse(dump(false, 4<<10))[0] }

// All returns the goroutines of the process.
func All() []Goroutine {
	const usualSize = 1 << 10 // of one stack; a buffer that is too small costs another whole dump
	return parse(dump(true, max(1<<20, usualSize*runtime.NumGoroutine())))
}

func dump(all bool, size int) string {
	for ; ; size *= 4 {
		text := make([]byte, size)
		if n := runtime.Stack(text, all); n < size {
			return string(text[:n])
		}
	}
}

func parse(dump string) (all []Goroutine) {
	for text := range strings.SplitSeq(dump, "\n\n") {
		if m := header.FindStringSubmatch(text); m != nil {
			all = append(all, Goroutine{ID: m[1], State: m[2], Stalled: m[3] != "", Bubble: m[4], Text: strings.TrimSpace(text)})
		}
	}
	return all
}

// InBubble returns the goroutines of a bubble or, for "", those outside all bubbles.
func InBubble(all []Goroutine, bubble string) []Goroutine {
	return slices.DeleteFunc(slices.Clone(all), func(g Goroutine) bool { return g.Bubble != bubble })
}

// WaitsForMutex reports whether it is blocked on a sync.Mutex or a sync.RWMutex.
func (g Goroutine) WaitsForMutex() bool { return strings.Contains(g.State, "Mutex") }

// Mutex returns the address of the mutex that it waits for, or "" if that is unknown.
func (g Goroutine) Mutex() string {
	if m := lockCall.FindStringSubmatch(g.Text); m != nil && g.WaitsForMutex() {
		return m[1]
	}
	return ""
}

// Site returns the file and the line at which it waits, outside package sync.
func (g Goroutine) Site() string {
	if all := g.frames(); len(all) > 0 {
		return all[0].site()
	}
	return ""
}

type frame struct {
	function, arguments, file string
	line                      int
}

// frames returns the calls outside package sync, innermost first.
func (g Goroutine) frames() (all []frame) {
	for _, m := range call.FindAllStringSubmatch(g.Text, -1) {
		f := frame{function: m[1], arguments: m[2], file: m[3]}
		f.line, _ = strconv.Atoi(m[4]) // the pattern matches only digits
		if !slices.Contains([]string{"sync", "internal/sync", "runtime"}, f.pkg()) {
			all = append(all, f)
		}
	}
	return all
}

func (f frame) site() string { return f.file + ":" + strconv.Itoa(f.line) }

// pkg returns the import path of the function's package.
func (f frame) pkg() string {
	base := strings.LastIndex(f.function, "/") + 1
	name, _, _ := strings.Cut(f.function[base:], ".")
	return f.function[:base] + name
}
