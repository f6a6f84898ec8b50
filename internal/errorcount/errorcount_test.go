package errorcount

import (
	"fmt"
	"maps"
	"strings"
	"testing"
)

func TestFrequentErrorAmongUniqueOnes(t *testing.T) {
	var c Counter
	for i := range 1000 {
		c.Add("no key "+strings.Repeat("k", i+1), 1)
		if i >= 500 && i%2 == 0 {
			c.Add("no space", 1)
		}
	}
	counts := c.Counts()
	total := 0
	for _, n := range counts {
		total += n
	}
	if len(counts) > capacity+1 || total != 1250 || Ranked(counts)[0] != "no space" || counts["no space"] != 250 {
		t.Errorf("counts %v, want 1250 in all, led by 250 of no space", counts)
	}
}

func TestKind(t *testing.T) {
	kinds := [][]string{
		{"status 503: no connection after 1.999123 sec", "status 503: no connection after 2 sec"},
		{"status 404: no connection after 1.999123 sec"},
		{"node n1 is down", "node n12 is down"},
		{"node n1 is slow"},
		{"dial 10.0.0.1:2379 failed", "dial [fe80::1]:2379 failed", "dial alpha.example.com:503 failed", "dial beta:80 failed"},
		{"error: 1.5s elapsed", "error: 900ms elapsed", "error: 1m3s elapsed"},
		{"transaction 17 aborted", "transaction 503 aborted", "transaction 40001 aborted"},
		{"member 8e9e05c52164694d is gone", "member A3F905C52164694D is gone", "member 123e4567-e89b-12d3-a456-426614174000 is gone"},
		{"2027-01-09T10:00:00Z overloaded", "2027-01-09T10:00:01.5Z overloaded"},
		{"Key (id)=(404) already exists", "Key (id)=(7) already exists"},
		{"MOVED 3999 127.0.0.1:6381", "MOVED 12 127.0.0.2:6382"},
		{"failed (SQLSTATE 40001)"}, {"failed (SQLSTATE 57P01)"}, {"failed (SQLSTATE 57P03)"},
		{"failed (40001)"}, {"failed (40P01)"}, {"failed (503)"}, {"failed (404)"},
		{"GET /k1: 503", "GET /k2: 503"}, {"GET /k1: 404"},
		{"Error 1290 (HY000): no"}, {"Error 1205 (HY000): no"}, {"Error 1205 (HY001): no"},
		{"503"}, {"404"}, {"HTTP/1.1 503"}, {"HTTP/1.1 502"}, {"got 503"}, {"got 429"},
		{`{"code":14}`}, {`{"code":4}`}, {"StatusCode:503"}, {"StatusCode:500"}, {"err_code=10008"}, {"err_code=10071"},
		{"ORA-00060"}, {"ORA-00054"}, {"exit status 1"}, {"exit status 2"}, {"errno -101"}, {"errno -4"},
	}
	seen := map[string]string{}
	for _, same := range kinds {
		kind := Kind(same[0])
		if other, ok := seen[kind]; ok {
			t.Errorf("%q and %q are one error", same[0], other)
		}
		seen[kind] = same[0]
		for _, text := range same[1:] {
			if Kind(text) != kind {
				t.Errorf("%q is %q, but %q is %q", same[0], kind, text, Kind(text))
			}
		}
	}
}

func TestMeasuredTimesDoNotOverflow(t *testing.T) {
	var c Counter
	for i := range 10 * capacity {
		c.Add(fmt.Sprintf("status 503: no connection after 1.%03d sec", i), 1)
	}
	c.Add("status 404", 1)
	want := map[string]int{"status 503: no connection after 1.000 sec": 10 * capacity, "status 404": 1}
	if got := c.Counts(); !maps.Equal(got, want) {
		t.Errorf("counts %v, want %v", got, want)
	}
}

func TestGrouped(t *testing.T) {
	got := Grouped(map[string]int{"node n1 is down": 2, "node n2 is down": 5, "timeout": 6, Other: 9})
	if want := map[string]int{"node n2 is down": 7, "timeout": 6, Other: 9}; !maps.Equal(got, want) {
		t.Errorf("counts %v, want %v", got, want)
	}
}
