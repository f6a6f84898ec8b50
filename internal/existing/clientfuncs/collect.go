package clientfuncs

import (
	"reflect"

	"nines/adapters/host"
)

// A Wrapper is a client that passes on the functions of another, by embedding [Funcs] or [Lazy].
type Wrapper interface {
	passedOn() Funcs
}

func (f Funcs) passedOn() Funcs { return f }

// Lazy returns the functions of a client that its wrapper creates on first use.
type Lazy func() Funcs

func (l Lazy) passedOn() Funcs { return l() }

// Of collects the functions of a client, which may be nil. Its own methods replace the functions that it passes on.
//
// Like [Funcs.MapPlaces], it uses reflection so that the fields of [Funcs] are the only list of the functions.
func Of(client any) (f Funcs) {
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
func (f Funcs) MapPlaces(change func(host.Place) host.Place) Funcs {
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
