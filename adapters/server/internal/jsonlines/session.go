package jsonlines

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"nines/bench"
	"nines/results"
)

// A Codec converts keys and value IDs to JSON and back.
type Codec interface {
	AppendKey(b []byte, key uint64) []byte
	// AppendValue is also called with [bench.IdleValue], for a cas that expects an absent key.
	AppendValue(b []byte, id uint64, size uint32) []byte
	// ParseValue is not called with null.
	ParseValue(value json.RawMessage) (id uint64, err error)
}

// A Peer is the process that a session sends its requests to.
type Peer interface {
	// Call sends a request and waits for the response.
	Call(ctx context.Context, r Request) (*Response, error)
	// Fail reports a malformed response, and returns the error of its operation.
	Fail(err error) error
}

// A Session is a [bench.Client] that sends read, write, cas and txn requests.
type Session struct {
	Peer
	Codec
	Src, Dest string

	fields []byte
}

// Supports reports whether the protocol has a kind of operation.
func Supports(kind bench.Kind) bool {
	switch kind {
	case bench.Read, bench.Write, bench.CAS, bench.Transact, bench.Append, bench.List:
		return true
	}
	return false
}

// Do implements [bench.Client].
func (s *Session) Do(ctx context.Context, op *bench.Op) (r bench.Reply, err error) {
	switch op.Kind {
	case bench.Read:
		r.Value, err = s.read(ctx, op.Key)
	case bench.Write:
		s.fields = s.AppendValue(append(s.keyField(op.Key), `,"value":`...), op.Arg, op.Size)
		_, err = s.call(ctx, "write")
	case bench.CAS:
		r.Value, err = s.cas(ctx, op)
	default:
		r.Txn, err = s.txn(ctx, op.Txn)
	}
	return r, err
}

// Close implements [bench.Client].
func (*Session) Close() error { return nil }

// Delete deletes a key, which need not exist. Only drivers have this request.
func (s *Session) Delete(ctx context.Context, key uint64) error {
	s.fields = s.keyField(key)
	if r, err := s.call(ctx, "delete"); r == nil || !r.Is(KeyDoesNotExist) {
		return err
	}
	return nil
}

func (s *Session) keyField(key uint64) []byte {
	return s.AppendKey(append(s.fields[:0], `,"key":`...), key)
}

func (s *Session) call(ctx context.Context, kind string) (*Response, error) {
	return s.Send(ctx, kind, s.fields)
}

// Send sends a request with the given fields; see [Request]. If the peer responds with an error, Send returns
// both the response and the error.
func (s *Session) Send(ctx context.Context, kind string, fields []byte) (*Response, error) {
	r, err := s.Call(ctx, Request{Src: s.Src, Dest: s.Dest, Type: kind, Fields: fields})
	switch {
	case err != nil:
		return nil, err
	case r.Is(NotSupported):
		err := fmt.Errorf("%w: %s does not support %s requests (%.300v), which this workload sends: choose another workload",
			bench.ErrFatal, s.Dest, kind, r.Text)
		return nil, Unsupported(results.Unsupported.Mark(err))
	case r.Type != "error" && r.Type != kind+"_ok":
		return nil, s.Fail(fmt.Errorf("responded to a %s request with the type %s: want %s_ok or error", kind, Excerpt([]byte(r.Type)), kind))
	}
	return r, r.Err()
}

func (s *Session) read(ctx context.Context, key uint64) (uint64, error) {
	s.fields = s.keyField(key)
	r, err := s.call(ctx, "read")
	switch {
	case r != nil && r.Is(KeyDoesNotExist):
		return bench.IdleValue, nil
	case err != nil:
		return 0, err
	case r.Value == nil:
		return 0, s.Fail(errors.New("responded with a read_ok that has no value: want a value, or error 20 for an absent key"))
	}
	return s.value(r.Value)
}

func (s *Session) value(text json.RawMessage) (uint64, error) {
	if isNull(text) {
		return bench.IdleValue, nil
	}
	id, err := s.ParseValue(text)
	if err != nil {
		return 0, s.Fail(err)
	}
	return id, nil
}

// cas returns the value that the compare-and-swap found. The protocol's error for a mismatch need not
// include that value, so cas then reads the key: a swap that fails has no effect, and can be ordered
// at that read. If the read finds the expected value after all, the swap is sent again.
func (s *Session) cas(ctx context.Context, op *bench.Op) (uint64, error) {
	const attempts = 3
	for range attempts {
		s.fields = s.AppendValue(append(s.keyField(op.Key), `,"from":`...), op.Expect, op.Size)
		s.fields = s.AppendValue(append(s.fields, `,"to":`...), op.Arg, op.Size)
		r, err := s.call(ctx, "cas")
		found := bench.IdleValue
		switch {
		case err == nil:
			return op.Expect, nil
		case r == nil:
			return 0, err
		case r.Is(KeyDoesNotExist):
			err = nil
		case !r.Is(PreconditionFailed):
			return 0, err
		case r.Found != nil:
			found, err = s.value(r.Found)
		default:
			found, err = s.read(ctx, op.Key)
		}
		if err != nil {
			return 0, fmt.Errorf("%w: %w", err, bench.ErrRejected)
		}
		if found != op.Expect {
			return found, nil
		}
	}
	return 0, fmt.Errorf("cas failed %d times although the key had the expected value: %w", attempts, bench.ErrRejected)
}

func (s *Session) txn(ctx context.Context, txn *bench.Txn) (*bench.TxnReply, error) {
	b := append(s.fields[:0], `,"txn":[`...)
	for i, m := range txn.Micros {
		if i > 0 {
			b = append(b, ',')
		}
		switch m.Kind {
		case bench.List:
			b = append(s.AppendKey(append(b, `["r",`...), m.Key), ",null]"...)
		case bench.Append:
			b = append(s.AppendKey(append(b, `["append",`...), m.Key), ',')
			b = append(s.AppendValue(b, m.Arg, bench.MinValueSize), ']')
		default:
			return nil, fmt.Errorf("a txn request has no %v: %w", m.Kind, bench.ErrRejected)
		}
	}
	s.fields = append(b, ']')
	r, err := s.call(ctx, "txn")
	if err != nil {
		return nil, err
	}
	if len(r.Txn) != len(txn.Micros) {
		return nil, s.Fail(fmt.Errorf("responded to a txn of length %d with a txn of length %d", len(txn.Micros), len(r.Txn)))
	}
	reply := &bench.TxnReply{Found: make([]bench.Found, len(txn.Micros))}
	for i, m := range txn.Micros {
		if m.Kind == bench.List {
			if reply.Found[i].List, err = s.list(r.Txn[i]); err != nil {
				return nil, err
			}
		}
	}
	return reply, nil
}

// list returns the elements in a completed read of a transaction.
func (s *Session) list(micro []json.RawMessage) (ids []uint64, err error) {
	var elements []json.RawMessage
	if len(micro) != 3 || json.Unmarshal(micro[2], &elements) != nil {
		return nil, s.Fail(fmt.Errorf(`responded with the read %s in a txn: want ["r", key, list], with null for an absent key`, Excerpt(fmt.Appendf(nil, "%s", micro))))
	}
	for _, e := range elements {
		id, err := s.value(e)
		if err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	return ids, nil
}
