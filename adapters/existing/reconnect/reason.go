package reconnect

import (
	"context"
	"errors"
	"os"
	"regexp"
	"strings"
	"unicode"

	"nines/bench"
	"nines/internal/redact"
)

// TimedOut is the [Reason] of a request that got no response.
const TimedOut = "request timed out"

// wrapping matches what client libraries put around the error of a server or the kernel. It includes
// port numbers, which would make every occurrence of an error look different.
var wrapping = regexp.MustCompile("^failed to connect to `[^`]*`:" + `|\S+ \(\S+\): (server|dial) error: |rpc error: code = \w+ desc = |` +
	`connection error: desc = "?|transport: (Error while dialing: )?|(dial|read|write) tcp( \S+)?: ((connect|read|write): )?|^(connect|read|write): `)

// IsTimeout reports whether the client gave up waiting for a response.
func IsTimeout(err error) bool {
	return errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)
}

// Reason returns the server's own error as one short line, without the secrets of ctx.
func Reason(ctx context.Context, err error) string {
	if IsTimeout(err) {
		return TimedOut
	}
	text := strings.ReplaceAll(redact.FromContext(ctx).Message(err.Error()), ": "+bench.ErrRejected.Error(), "")
	text = strings.ReplaceAll(text, bench.ErrRejected.Error()+": ", "")
	text = strings.TrimSpace(text)
	text = text[strings.LastIndexByte(text, '\n')+1:] // a client that tries several ways lists the last error last
	if strings.Contains(text, "desc = ") {
		text = strings.TrimSuffix(text, `"`)
	}
	text = wrapping.ReplaceAllString(text, "")
	line := []rune(strings.Join(strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) || r == ' ' }), " "))
	const maxLength = 240
	if len(line) > maxLength {
		return string(line[:maxLength]) + "…"
	}
	return string(line)
}
