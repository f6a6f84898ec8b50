package httpclient

import (
	"testing"

	"nines/adapters/server/wire"
	"nines/bench"
)

func TestValuesOfEverySizeReadBack(t *testing.T) {
	for size := range 40 {
		text := encodeValue(17, uint32(size))
		if id, ok := decodeValue(text); !ok || id != 17 || len(text) != max(size, len("v17")) {
			t.Errorf("size %d: %q reads as %d, %v", size, text, id, ok)
		}
	}
}

func TestPatternsDoNotSeeRandomPadding(t *testing.T) {
	for body, match := range map[string]string{"{{.Value}}": `^(v\d+x*)\n`, "{{base64 .Value}}": ""} {
		cfg := storeConfig()
		cfg.Write.Body = body
		cfg.Read.Match = match
		cfg.Read.Absent = &wire.Response{Match: "(?i)no"}
		_, do := open(t, cfg, serve(t, newStore().ServeHTTP))
		if _, err := do(bench.Op{Kind: bench.Write, Arg: 17, Size: 64 << 10}); err != nil {
			t.Fatal(err)
		}
		if id, err := do(bench.Op{Kind: bench.Read}); id != 17 || err != nil {
			t.Errorf("%s reads as %d, %v", body, id, err)
		}
	}
}

func TestMaskingKeepsDamage(t *testing.T) {
	body := []byte(encodeValue(17, 40))
	copy(body[20:], "AAAA")
	maskValues(body)
	if id, _ := decodeValue(string(body)); id != bench.CorruptValue {
		t.Errorf("%s reads as %d", body, id)
	}
}
