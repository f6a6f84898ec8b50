package downtime

import (
	"testing"

	"nines/analysis/internal/number"
)

// The fault lasts from 10 s to 20 s.
func TestRecoveredBy(t *testing.T) {
	for name, c := range map[string]struct {
		outages [][2]number.MS
		want    bool
	}{
		"no outage":               {nil, true},
		"a failover":              {[][2]number.MS{{9950, 18000}}, true},
		"until healing":           {[][2]number.MS{{9950, 19990}}, false},
		"since an earlier fault":  {[][2]number.MS{{5000, 21000}}, false},
		"caused by the healing":   {[][2]number.MS{{19950, 21000}}, true},
		"a failover and a hiccup": {[][2]number.MS{{10000, 11000}, {18000, 18100}}, true},
		"again and again":         {[][2]number.MS{{10000, 11000}, {14000, 15000}, {17000, 18000}}, false},
		"a stuttering failover":   {[][2]number.MS{{10000, 11000}, {11500, 12000}, {12500, 13000}}, true},
	} {
		o := Outages{Measured: true, Resolution: 20}
		for _, x := range c.outages {
			o.List = append(o.List, Outage{Start: x[0], Length: x[1] - x[0]})
		}
		if got := RecoveredBy(&o, 10000, 20000, 120); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestAreRegular(t *testing.T) {
	for name, c := range map[string]struct {
		lengths []number.MS
		want    bool
	}{
		"batches":                    {[]number.MS{400, 380, 410, 400}, true},
		"one outage":                 {[]number.MS{9000}, false},
		"a long outage after pauses": {[]number.MS{200, 200, 200, 5000}, false},
	} {
		var o Outages
		at := number.MS(10000)
		for _, length := range c.lengths {
			o.List = append(o.List, Outage{Start: at, Length: length})
			at += length + 10
		}
		if got := AreRegular(&o, 10000, 20000); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
