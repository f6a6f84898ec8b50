package results

import (
	"errors"
	"fmt"
	"testing"

	"nines/bench"
)

func TestFailureOf(t *testing.T) {
	quoted := errors.New("load: the log says: " + bench.ErrFatal.Error())
	client := LoadFailed.Mark(fmt.Errorf("load: %w", bench.ErrFatal))
	for i, c := range []struct {
		err  error
		want Failure
	}{
		{LoadFailed.Mark(nil), ""},
		{quoted, ""},
		{LoadFailed.Mark(quoted), LoadFailed},
		{client, ClientFailed},
		{NodeFailed.Mark(client), NodeFailed},
		{Unsupported.Mark(client), Unsupported},
		{errors.Join(NotHealed.Mark(quoted), client), ClientFailed},
		{errors.Join(LoadFailed.Mark(quoted), NotHealed.Mark(quoted)), NotHealed},
	} {
		if got := FailureOf(c.err); got != c.want {
			t.Errorf("case %d: got %q, want %q", i, got, c.want)
		}
	}
}
