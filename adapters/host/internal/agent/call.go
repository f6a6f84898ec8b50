//go:build linux

package agent

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"reflect"
)

// A Call names a method of [local.Nodes] and holds its arguments. The method returns an error, and may
// return one value before it. With it, a new method needs no addition to the agent's protocol.
type Call struct {
	Method string
	Args   []byte // one gob value for each parameter
}

// NewCall encodes a call.
func NewCall(method string, args ...any) (Call, error) {
	var encoded bytes.Buffer
	encoder := gob.NewEncoder(&encoded)
	for _, arg := range args {
		if err := encoder.Encode(arg); err != nil {
			return Call{}, fmt.Errorf("encode the arguments of %s: %w", method, err)
		}
	}
	return Call{Method: method, Args: encoded.Bytes()}, nil
}

// A Result is the value that the method of a [Call] returned, if any.
type Result []byte

// Decode stores the value in the variable that to points to.
func (r Result) Decode(to any) error { return gob.NewDecoder(bytes.NewReader(r)).Decode(to) }

// OnNodes calls a method of this machine's [local.Nodes].
func (a *Agent) OnNodes(c Call, r *Result) (err error) {
	*r, err = c.invoke(a.nodes)
	return err
}

func (c Call) invoke(receiver any) (Result, error) {
	method := reflect.ValueOf(receiver).MethodByName(c.Method)
	if !method.IsValid() {
		return nil, fmt.Errorf("the agent has no method %s", c.Method)
	}
	decoder := gob.NewDecoder(bytes.NewReader(c.Args))
	args := make([]reflect.Value, method.Type().NumIn())
	for i := range args {
		args[i] = reflect.New(method.Type().In(i)).Elem()
		if err := decoder.DecodeValue(args[i]); err != nil {
			return nil, fmt.Errorf("decode argument %d of %s: %w", i+1, c.Method, err)
		}
	}
	returned := method.Call(args)
	err, _ := returned[len(returned)-1].Interface().(error)
	if err != nil || len(returned) == 1 {
		return nil, err
	}
	var encoded bytes.Buffer
	err = gob.NewEncoder(&encoded).EncodeValue(returned[0])
	return encoded.Bytes(), err
}
