package stacks

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"
)

// WithHolders returns the stack of a goroutine that waits for a mutex, and the stacks of its likely holders. The runtime does
// not record the holder, so they are those in the waiter's package with the most signs of it.
func WithHolders(waiter Goroutine, others []Goroutine) string {
	const most = 3
	text := "The waiter:\n" + waiter.Text
	holders := likelyHolders(waiter, others)
	if len(holders) == 0 {
		return text + "\n\nNo likely holder was found. It may be the waiter itself, or a function that returned without unlocking."
	}
	for _, g := range holders[:min(most, len(holders))] {
		text += "\n\nA likely holder:\n" + g.Text
	}
	return text
}

// A holder is a goroutine with the call that may hold a mutex.
type holder struct {
	Goroutine
	call  frame
	score int
}

// likelyHolders returns one goroutine for each place in the code that has the best score.
func likelyHolders(waiter Goroutine, others []Goroutine) (holders []holder) {
	waits := waiter.frames()
	if len(waits) == 0 {
		return nil
	}
	s := scorer{waiter: waits[0], locked: make(map[string]int)}
	best := 1
	var sites []string
	for _, g := range others {
		score, call := s.goroutine(g)
		site := call.site()
		if score > best {
			best, holders, sites = score, nil, nil
		}
		if score == best && !slices.Contains(sites, site) {
			holders = append(holders, holder{g, call, score})
			sites = append(sites, site)
		}
	}
	return holders
}

// The signs that a call holds the mutex. Each outweighs all earlier ones together.
const (
	samePackage = 1 << iota
	sameType
	sameObject
	afterLock
)

type scorer struct {
	waiter frame
	locked map[string]int // afterLock or 0, by site
}

// goroutine returns the best score of its calls, and the innermost call that has it.
func (s scorer) goroutine(g Goroutine) (best int, call frame) {
	for i, f := range g.frames() {
		if f.pkg() != s.waiter.pkg() || i == 0 && strings.HasPrefix(g.State, "sync.Cond") { // Wait has unlocked
			continue
		}
		if score := s.frame(f); score > best {
			best, call = score, f
		}
	}
	if g.WaitsForMutex() && best < afterLock { // it is only another waiter
		return 0, frame{}
	}
	return best, call
}

func (s scorer) frame(f frame) int {
	score, known := s.locked[f.site()]
	if !known && isAfterLock(f) {
		score = afterLock
	}
	s.locked[f.site()] = score
	if before(f.function, ").") == before(s.waiter.function, ").") {
		score += sameType
	}
	if receiver := before(f.arguments, ","); strings.HasPrefix(receiver, "0x") && receiver == before(s.waiter.arguments, ",") {
		score += sameObject
	}
	return score + samePackage
}

func before(text, separator string) string {
	text, _, _ = strings.Cut(text, separator)
	return text
}

// isAfterLock reports whether the statements that lead to a call lock more than they unlock. It needs the source file.
func isAfterLock(f frame) bool {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, f.file, nil, parser.SkipObjectResolution)
	if err != nil {
		return false
	}
	held := 0
	ast.Inspect(file, func(n ast.Node) bool {
		if n == nil {
			return false
		}
		first, last := files.Position(n.Pos()).Line, files.Position(n.End()).Line
		if last < f.line {
			held += locksOf(n)
			return false
		}
		if _, closure := n.(*ast.FuncLit); closure && first <= f.line {
			held = 0
		}
		return first <= f.line
	})
	return held > 0
}

// locksOf returns 1 for a statement that locks, and -1 for one that unlocks.
func locksOf(n ast.Node) int {
	statement, ok := n.(*ast.ExprStmt)
	if !ok {
		return 0
	}
	call, ok := statement.X.(*ast.CallExpr)
	if !ok {
		return 0
	}
	method, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return 0
	}
	return map[string]int{"Lock": 1, "RLock": 1, "Unlock": -1, "RUnlock": -1}[method.Sel.Name]
}
