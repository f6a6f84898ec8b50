package server

import (
	"reflect"

	"nines/adapters/host"
)

// A Wrapper is a client that passes on the functions of another, by embedding [ClientFuncs] or [Lazy].
type Wrapper interface {
	passedOn() ClientFuncs
}

func (f ClientFuncs) passedOn() ClientFuncs { return f }

// Lazy returns the functions of a client that its wrapper creates on first use.
type Lazy func() ClientFuncs

func (l Lazy) passedOn() ClientFuncs { return l() }

// FuncsOf collects the functions of a client, which may be nil. Its own methods replace the functions that it passes on.
//
// Like [ClientFuncs.MapPlaces], it uses reflection so that the fields of [ClientFuncs] are the only list of the functions.
func FuncsOf(client any) (f ClientFuncs) {
	if client == nil {
		return f
	}
	if w, ok := client.(Wrapper); ok {
		f = w.passedOn()
	}
	for field, value := range reflect.ValueOf(&f).Elem().Fields() {
		method := reflect.ValueOf(client).MethodByName(field.Name)
		if method.IsValid() && method.Type() == field.Type {
			value.Set(method)
		}
	}
	return f
}

// MapPlaces returns functions that apply change to each argument that is a place or a list of places, and then call f.
func (f ClientFuncs) MapPlaces(change func(host.Place) host.Place) ClientFuncs {
	mapped := f
	for field, inner := range reflect.ValueOf(f).Fields() {
		if inner.IsNil() {
			continue
		}
		outer := reflect.MakeFunc(field.Type, func(args []reflect.Value) []reflect.Value {
			for i, arg := range args {
				args[i] = mapPlaces(arg, change)
			}
			return inner.Call(args)
		})
		reflect.ValueOf(&mapped).Elem().FieldByIndex(field.Index).Set(outer)
	}
	return mapped
}

func mapPlaces(arg reflect.Value, change func(host.Place) host.Place) reflect.Value {
	switch given := arg.Interface().(type) {
	case host.Place:
		return reflect.ValueOf(change(given))
	case []host.Place:
		changed := make([]host.Place, len(given))
		for i, at := range given {
			changed[i] = change(at)
		}
		return reflect.ValueOf(changed)
	}
	return arg
}
