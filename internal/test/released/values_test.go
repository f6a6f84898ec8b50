package released

import (
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// values checks assertions of the form PATH=WANT. WANT is a text, or a range such as 1..2.5. The path depends on the format:
//
//	JSON            fields and indexes: checks.0.name
//	CSV             a row, counted from 1 after the header, and a column: 1.verdict
//	go test -bench  a unit of the first result
func values(text string, assertions []string) error {
	found, err := valuesByPath(text)
	for _, assertion := range assertions {
		path, want, _ := strings.Cut(assertion, "=")
		if got, ok := found[path]; !ok {
			err = errors.Join(err, fmt.Errorf("%s is missing", path))
		} else if !matches(got, want) {
			err = errors.Join(err, fmt.Errorf("%s is %s, want %s", path, got, want))
		}
	}
	return err
}

func matches(got, want string) bool {
	from, to, isRange := strings.Cut(want, "..")
	if !isRange {
		return got == want
	}
	var low, value, high float64
	_, err := fmt.Sscan(from+" "+got+" "+to, &low, &value, &high)
	return err == nil && low <= value && value <= high
}

func valuesByPath(text string) (map[string]string, error) {
	found := map[string]string{}
	var document any
	if json.Unmarshal([]byte(text), &document) == nil {
		flatten(found, "", document)
		return found, nil
	}
	if result := regexp.MustCompile(`(?m)^Benchmark\S+[ \t]+\d+\t(.*)`).FindStringSubmatch(text); result != nil {
		for fields := strings.Fields(result[1]); len(fields) >= 2; fields = fields[2:] {
			found[fields[1]] = fields[0]
		}
		return found, nil
	}
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	for n, row := range rows {
		for i, cell := range row {
			found[strconv.Itoa(n)+"."+rows[0][i]] = cell
		}
	}
	return found, err
}

func flatten(found map[string]string, prefix string, value any) {
	switch value := value.(type) {
	case map[string]any:
		for name, field := range value {
			flatten(found, prefix+name+".", field)
		}
	case []any:
		for i, element := range value {
			flatten(found, prefix+strconv.Itoa(i)+".", element)
		}
	default:
		found[strings.TrimSuffix(prefix, ".")] = fmt.Sprint(value)
	}
}

func TestValues(t *testing.T) {
	for path, text := range map[string]string{
		"a.1.b":   `{"a": [0, {"b": 1.5}]}`,
		"1.gap":   "trial,gap\nx-1,1.5\nx-2,3\n",
		"gap-sec": "goos: linux\nBenchmarkKill/x-2 \t 1\t 3 errors\t 1.5 gap-sec\n",
	} {
		for assertion, want := range map[string]bool{"=1.5": true, "=1..2": true, "=1": false, "=2..3": false, "=0..1": false, "x=": false} {
			if err := values(text, []string{path + assertion}); (err == nil) != want {
				t.Errorf("%s%s: got %v", path, assertion, err)
			}
		}
	}
}
