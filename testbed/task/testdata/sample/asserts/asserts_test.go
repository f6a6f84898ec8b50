package asserts

import (
	"fmt"
	"strings"
	"testing"
)

func TestNoisy(t *testing.T) {
	for i := range 2000 {
		if i == 1000 {
			t.Errorf("got 3 outages, want 2")
		}
		t.Logf("log line %d\nand its second line", i)
		fmt.Println("printed line", i)
	}
}

func TestSubtests(t *testing.T) {
	for i := range 100 {
		t.Run(fmt.Sprint("case", i), func(t *testing.T) { t.Fatalf("case %d is wrong", i) })
	}
}

func TestQuotesOutput(t *testing.T) {
	t.Fatalf("exit code 3:\n%snines: no space left on device", strings.Repeat("progress\n", 500))
}
