package longjson

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestWriteEqualsEncodingJSON(t *testing.T) {
	type item struct {
		Text string
		List []item
	}
	v := []item{{Text: "\n    \"List\": []"}, {List: []item{}}, {List: []item{{Text: "<"}, {List: []item{{}}}}}, {List: []item{{}}}}
	var got strings.Builder
	if err := Write(&got, v, "List", 2, &v[0].List, &v[1].List, &v[2].List, &v[3].List); err != nil {
		t.Fatal(err)
	}
	if want, _ := json.MarshalIndent(v, "", "  "); got.String() != string(want)+"\n" {
		t.Errorf("got\n%s\nwant\n%s", &got, want)
	}
	if Write(&got, v, "List", 1, &v[2].List) == nil {
		t.Error("a list that is not in the document gives no error")
	}
}
