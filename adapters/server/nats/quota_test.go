package nats

import (
	"errors"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/refusal"
)

func TestSize(t *testing.T) {
	const mb = 1_000_000
	tier := func(used uint64, limit int64, required bool) jetstream.Tier {
		return jetstream.Tier{Store: used, Limits: jetstream.AccountLimits{MaxStore: limit, MaxBytesRequired: required}}
	}
	flat := func(t jetstream.Tier) account { return accountOf(&jetstream.AccountInfo{Tier: t}, 3, "2.12.0") }
	tiered := func(t jetstream.Tier, version string) account {
		return accountOf(&jetstream.AccountInfo{Tiers: map[string]jetstream.Tier{"R1": tier(0, 1, false), "R3": t}}, 3, version)
	}
	perStream := tier(0, -1, true)
	perStream.Limits.StoreMaxStreamBytes = mb
	for name, c := range map[string]struct {
		account  account
		bucket   bool
		promised int64
		want     size // the zero value for a stream means a refusal
	}{
		"no limit":                 {flat(tier(0, -1, false)), false, 0, size{messages: 33_554}},
		"a third, of all replicas": {flat(tier(4*mb, 40*mb, false)), false, 0, size{messages: 4000}},
		"required":                 {flat(tier(4*mb, 40*mb, true)), false, 0, size{4000, 4 * mb, 12 * mb}},
		"others have reserved":     {flat(tier(4*mb, 40*mb, true)), false, 27 * mb, size{1000, mb, 3 * mb}},
		"all is reserved":          {flat(tier(4*mb, 40*mb, false)), false, 36 * mb, size{}},
		"nearly full":              {flat(tier(33*mb, 40*mb, false)), false, 0, size{}},
		"tier":                     {tiered(tier(30*mb, 40*mb, true), "2.11.0"), false, 0, size{10_000, 10 * mb, 10 * mb}},
		"tier of an old server":    {tiered(tier(4*mb, 40*mb, true), "2.9.10"), false, 0, size{4000, 4 * mb, 12 * mb}},
		"limit per stream":         {flat(perStream), false, 0, size{1000, mb, 3 * mb}},
		"bucket":                   {flat(tier(39*mb, 40*mb, false)), true, 0, size{}},
		"bucket, required":         {flat(tier(4*mb, 40*mb, true)), true, 0, size{4000, 4 * mb, 12 * mb}},
	} {
		got, err := c.account.sizeFor(footprint.Volume{ValueSize: 936, NewKeys: 50}, !c.bucket, c.promised)
		refused := !c.bucket && c.want == size{}
		if got != c.want || errors.Is(err, refusal.ErrUnsuitable) != refused {
			t.Errorf("%s: got %+v and %v, want %+v", name, got, err, c.want)
		}
	}
}
