package kubetarget

import "testing"

// A run stops when an earlier trial has left fewer pods than the user confirmed.
func TestExpectPods(t *testing.T) {
	target := &Target{pods: make(map[string]int)}
	for i, c := range []struct {
		selector string
		pods     int
		ok       bool
	}{{"app=a", 3, true}, {"app=b", 1, true}, {"app=a", 4, true}, {"app=a", 3, true}, {"app=a", 2, false}} {
		if err := target.ExpectPods(c.selector, c.pods); (err == nil) != c.ok {
			t.Errorf("call %d, with %d pods: %v", i, c.pods, err)
		}
	}
}
