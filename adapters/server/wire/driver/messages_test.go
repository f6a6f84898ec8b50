package driver

import (
	"errors"
	"testing"

	"nines/adapters/existing/messaging"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/internal/testenv"
)

// countingDriver lists the request in its first argument, and responds to it with the value in its second.
const countingDriver = `
import json, sys
for line in sys.stdin:
    m = json.loads(line)
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"], "supports": [sys.argv[1]], "value": json.loads(sys.argv[2])}
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
`

func TestCount(t *testing.T) {
	t.Parallel()
	python := testenv.Program(t, "python3")
	for _, c := range []struct {
		supports, value string
		holds           bool
		err             error
	}{
		{"count", "0", false, nil},
		{"count", "3", true, nil},
		{"count", "null", false, bench.ErrFatal},
		{"count", "-1", false, bench.ErrFatal},
		{"delete", "0", false, errors.ErrUnsupported},
	} {
		client := newClient(t, wire.Config{Driver: []string{python, "-c", countingDriver, c.supports, c.value}, Dir: t.TempDir()})
		client.messages = true
		s, err := client.Dial(t.Context(), node(), "nines/test/", 1)
		if err != nil {
			t.Fatal(err)
		}
		if held, err := s.(messaging.Holder).Held(t.Context()); (held != "") != c.holds || !errors.Is(err, c.err) {
			t.Errorf("%+v: got %q, %v", c, held, err)
		}
	}
}
