package history

import (
	"slices"
	"strings"
	"testing"

	"nines/testbed/support/golden"
)

func notesText(h *History) string { return strings.Join(h.Facts.Elsewhere.Notes, "\n") }

// notesWith returns the notes that mention a value.
func notesWith(notes, value string) []string {
	return slices.DeleteFunc(strings.Split(notes, "\n"), func(note string) bool { return !golden.Mentions(note, value) })
}

// addedNotes returns the notes of a history that a plain one does not have.
func addedNotes(h, plain *History) string {
	added := slices.DeleteFunc(slices.Clone(h.Facts.Elsewhere.Notes), func(note string) bool {
		return slices.Contains(plain.Facts.Elsewhere.Notes, note)
	})
	return strings.Join(added, "\n")
}

// checkNotes checks the notes that mention the first of the values, which are separated by spaces. The
// other notes are the same for most files, and TestNotes and TestLogFormats check them.
func checkNotes(t *testing.T, messages *golden.Messages, name, notes, values string) {
	t.Helper()
	if first, _, _ := strings.Cut(values, " "); first != "" {
		golden.Check(t, messages, name, strings.Join(notesWith(notes, first), "\n"), values)
	}
}
