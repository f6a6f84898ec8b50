package stacks

import (
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

// WaitsOnlyForItself reports whether mutexes alone stop the clock of a bubble, and no goroutine outside it seems about
// to release one. Such a bubble is stuck, however slow the machine is. process is a dump by the calling goroutine.
func WaitsOnlyForItself(process []Goroutine, bubble string) bool {
	waiters := clockHolders(InBubble(process, bubble))
	packages := make(map[string]bool)
	for _, g := range waiters {
		calls := g.frames()
		if !g.WaitsForMutex() || len(calls) == 0 {
			return false
		}
		packages[calls[0].pkg()] = true
	}
	mayRelease := func(g Goroutine) bool {
		inPackage := slices.ContainsFunc(g.frames(), func(f frame) bool { return packages[f.pkg()] })
		return g.Bubble != bubble && (runs(g) || g.WaitsForIO()) && inPackage
	}
	return len(waiters) > 0 && !slices.ContainsFunc(process[1:], mayRelease) // a dump begins with its caller
}

// A Lock is a mutex that stops the clock of a bubble.
type Lock struct {
	Name   string // as the waiter's source has it, or "" if that is not available
	Waiter string // a function with its file and line
	Holder string // the same for the likely holder, or "" if there is none
	// HeldWhileWaiting means that the holder sleeps, or waits for something other than a mutex. In real time it might go on.
	HeldWhileWaiting bool
}

// String says in one clause who waits for whom.
func (l Lock) String() string {
	mutex := "a mutex"
	if l.Name != "" {
		mutex = "the mutex " + l.Name
	}
	switch {
	case l.HeldWhileWaiting:
		return fmt.Sprintf("%s waits for %s, which %s seems to hold while it sleeps or waits", l.Waiter, mutex, l.Holder)
	case l.Holder != "":
		return fmt.Sprintf("%s waits for %s, which %s seems to hold in a deadlock", l.Waiter, mutex, l.Holder)
	}
	return fmt.Sprintf("%s waits for %s, whose holder was not found", l.Waiter, mutex)
}

// BlockingLock returns a mutex for which the goroutines of a blocked bubble wait. It prefers one that is held while
// waiting, because the holders of the others may only be its victims.
func BlockingLock(all []Goroutine) (first Lock, found bool) {
	if !IsBlocked(all) {
		return first, false
	}
	for _, g := range distinct(clockHolders(all)) {
		if !g.WaitsForMutex() || len(g.frames()) == 0 {
			continue
		}
		l := lockOf(g.Goroutine, all)
		if l.HeldWhileWaiting {
			return l, true
		}
		if !found {
			first, found = l, true
		}
	}
	return first, found
}

func lockOf(waiter Goroutine, all []Goroutine) Lock {
	call := waiter.frames()[0]
	l := Lock{Name: call.mutexName(), Waiter: call.String()}
	if found := likelyHolders(waiter, all); len(found) > 0 && found[0].score > samePackage { // any idle goroutine may be in its package
		h := found[0]
		l.Holder = h.call.String()
		l.HeldWhileWaiting = !h.WaitsForMutex()
	}
	return l
}

// String returns text such as "raft.(*Log).sync (log.go:616)".
func (f frame) String() string {
	return fmt.Sprintf("%s (%s:%d)", path.Base(f.function), path.Base(f.file), f.line)
}

var lockStatement = regexp.MustCompile(`([\w.]+)\.R?Lock\(\)`)

// mutexName returns what the line of a call locks, or "".
func (f frame) mutexName() string {
	source, _ := os.ReadFile(f.file) // the binary may have been built elsewhere
	lines := strings.Split(string(source), "\n")
	if f.line < 1 || f.line > len(lines) {
		return ""
	}
	if m := lockStatement.FindStringSubmatch(lines[f.line-1]); m != nil {
		return m[1]
	}
	return ""
}
