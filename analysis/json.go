package analysis

import (
	"encoding/json/jsontext"

	"nines/analysis/internal/number"
)

// MarshalJSONTo writes missing values as null.
func (s Summary) MarshalJSONTo(out *jsontext.Encoder) error {
	type fields Summary
	return number.Encode(out, fields(s))
}

// UnmarshalJSONFrom reads what MarshalJSONTo writes.
func (s *Summary) UnmarshalJSONFrom(in *jsontext.Decoder) error {
	type fields Summary
	return number.Decode(in, (*fields)(s))
}
