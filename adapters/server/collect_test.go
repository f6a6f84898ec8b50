package server

import (
	"context"
	"reflect"
	"testing"

	"nines/adapters/host"
)

type client struct{}

func (client) MaxInFlight() int { return 10 }
func (client) Reserved() int64  { return 7 }
func (client) Describe() string {
	return "a method of a third party that only has the name of a function"
}

type halving struct{ ClientFuncs }

func (h halving) MaxInFlight() int { return h.ClientFuncs.MaxInFlight() / 2 }

func TestOf(t *testing.T) {
	inner := halving{FuncsOf(client{})}
	for name, wrapper := range map[string]any{
		"a wrapper":              inner,
		"a wrapper of a wrapper": &struct{ ClientFuncs }{FuncsOf(inner)},
		"an embedded wrapper":    struct{ halving }{inner},
		"a lazy wrapper":         struct{ Lazy }{func() ClientFuncs { return FuncsOf(inner) }},
	} {
		if f := FuncsOf(wrapper); f.MaxInFlight() != 5 || f.Reserved() != 7 || f.Describe != nil || f.Clean != nil {
			t.Errorf("%s: got %+v, want its own MaxInFlight and the client's Reserved", name, f)
		}
	}
	if f := FuncsOf(nil); !reflect.ValueOf(f).IsZero() || f.Shards() != nil || f.PrefixOnServer("a/") != "a/" {
		t.Errorf("got %+v without a client", f)
	}
}

func TestMapPlaces(t *testing.T) {
	var got []string
	f := ClientFuncs{
		Prepare: func(_ context.Context, at host.Place, keys string) error {
			got = append(got, at.Client, keys)
			return context.Canceled
		},
		AllowRedirects: func(to []host.Place) { got = append(got, to[0].Client, to[1].Client) },
	}.MapPlaces(func(at host.Place) host.Place {
		at.Client += ":1"
		return at
	})
	places := []host.Place{{Client: "a"}, {Client: "b"}}
	f.AllowRedirects(places)
	err := f.Prepare(t.Context(), places[0], "keys")
	if want := []string{"a:1", "b:1", "a:1", "keys"}; !reflect.DeepEqual(got, want) || err != context.Canceled || f.Clean != nil {
		t.Errorf("got the arguments %q and %v, want %q and the client's error", got, err, want)
	}
}
