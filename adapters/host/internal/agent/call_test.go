//go:build linux

package agent

import (
	"errors"
	"fmt"
	"testing"

	"nines/chaos"
)

type callee struct{}

var errCallee = errors.New("it failed")

func (callee) Succeed(string) error { return nil }
func (callee) Fail(string) error    { return errCallee }

func (callee) Describe(node string, patterns []string, c chaos.Corruption) (string, error) {
	return fmt.Sprint(node, patterns, c), nil
}

func invoke(t *testing.T, method string, args ...any) (Result, error) {
	t.Helper()
	c, err := NewCall(method, args...)
	if err != nil {
		t.Fatal(err)
	}
	return c.invoke(callee{})
}

func TestCallPassesValues(t *testing.T) {
	for want, args := range map[string][]any{
		"n1[a b] {true 7}": {"n1", []string{"a", "b"}, chaos.Corruption{Truncate: true, Seed: 7}},
		"[] {false 0}":     {"", []string(nil), chaos.Corruption{}},
	} {
		var got string
		r, err := invoke(t, "Describe", args...)
		if err := errors.Join(err, r.Decode(&got)); err != nil || got != want {
			t.Errorf("got %q (%v), want %q", got, err, want)
		}
	}
}

func TestCallErrors(t *testing.T) {
	if _, err := invoke(t, "Succeed", "n1"); err != nil {
		t.Error(err)
	}
	if _, err := invoke(t, "Fail", "n1"); err != errCallee {
		t.Errorf("got %v, want the method's own error", err)
	}
	if _, err := invoke(t, "Unknown", "n1"); err == nil {
		t.Error("an unknown method was called")
	}
	if _, err := invoke(t, "Describe", "n1"); err == nil {
		t.Error("a method was called with too few arguments")
	}
	if _, err := invoke(t, "Succeed", 1); err == nil {
		t.Error("a method was called with a number for a string")
	}
}
