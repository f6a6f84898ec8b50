// Package jsonlines speaks Maelstrom's protocol with a child process: one JSON message per line on its
// standard input and output. Drivers and Maelstrom nodes both use it. docs/system-files.md#drivers describes it.
package jsonlines

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"nines/bench"
)

// A Message is one line. B is the type of its body.
type Message[B any] struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body *B     `json:"body"`
}

// A Response is the body of a message to a client.
type Response struct {
	Type      string              `json:"type"`
	InReplyTo uint64              `json:"in_reply_to"`
	Value     json.RawMessage     `json:"value"`
	Txn       [][]json.RawMessage `json:"txn"`
	Supports  []string            `json:"supports"`
	Code      int                 `json:"code"`
	Text      any                 `json:"text"`
	Found     json.RawMessage     `json:"found"`   // the value that a failed cas found; nil if not reported
	Receipt   json.RawMessage     `json:"receipt"` // identifies a received message in its ack
}

// The error codes that have a specific meaning here.
const (
	NotSupported       = 10
	MalformedRequest   = 12
	KeyDoesNotExist    = 20
	PreconditionFailed = 22
	txnConflict        = 30
)

// Parse decodes a line.
func Parse[B any](line []byte) (Message[B], error) {
	var m Message[B]
	err := json.Unmarshal(line, &m)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && wrong.Field != "" {
		return m, fmt.Errorf("printed a message whose field %s has the wrong type: %s", wrong.Field, Excerpt(line))
	}
	if err != nil || m.Body == nil {
		return m, fmt.Errorf(`printed a line that is not a message: %s; want {"src": ..., "dest": ..., "body": {...}} on standard output, `+
			"and logs on standard error", Excerpt(line))
	}
	return m, nil
}

// Excerpt quotes the beginning of a process's output for an error message.
func Excerpt(output []byte) string {
	const limit = 200
	if len(output) > limit {
		return fmt.Sprintf("%#q...", strings.ToValidUTF8(string(output[:limit]), ""))
	}
	return fmt.Sprintf("%#q", output)
}

// Is reports whether the response is an error with this code.
func (r *Response) Is(code int) bool { return r.Type == "error" && r.Code == code }

// Err returns nil unless the response is an error. The error wraps [bench.ErrRejected] if the code
// guarantees that the request had no effect.
func (r *Response) Err() error {
	if r.Type != "error" {
		return nil
	}
	text := fmt.Sprintf("error %d", r.Code)
	if r.Text != nil {
		text += fmt.Sprintf(": %.300s", fmt.Sprint(r.Text))
	}
	switch r.Code {
	case txnConflict:
		return fmt.Errorf("%s: %w", text, bench.ErrAborted)
	case 1, NotSupported, 11, MalformedRequest, 14, KeyDoesNotExist, 21, PreconditionFailed:
		return fmt.Errorf("%s: %w", text, bench.ErrRejected)
	}
	return errors.New(text)
}

func isNull(value json.RawMessage) bool { return value == nil || string(value) == "null" }
