package episodes

import (
	"encoding/json/jsontext"

	"nines/analysis/internal/number"
)

// A Bound is the value of a metric in one episode. It is NaN if there is none, and a lower bound if it
// is censored.
type Bound struct {
	Value    float64 `json:"value"`
	Censored bool    `json:"censored,omitempty"`
}

// MarshalJSONTo writes missing values as null.
func (b Bound) MarshalJSONTo(out *jsontext.Encoder) error {
	type fields Bound
	return number.Encode(out, fields(b))
}

// UnmarshalJSONFrom reads what MarshalJSONTo writes.
func (b *Bound) UnmarshalJSONFrom(in *jsontext.Decoder) error {
	type fields Bound
	return number.Decode(in, (*fields)(b))
}
