package console

import (
	"strings"
	"testing"
)

func TestLineKeepsIndentedDetails(t *testing.T) {
	const text = "node n1 did not start\n  command: db  -v\n  last output:\n    one\n    two"
	var out strings.Builder
	d := NewDisplay(&out, false)
	d.Line("%s", text)
	if d.Close(); out.String() != text+"\n" {
		t.Errorf("printed %q", out.String())
	}
}
