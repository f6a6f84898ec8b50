package history

import "nines/results/history/internal/edn"

// Jepsen's tests of etcd and Consul pair each value of a register with its version, which is nil in the
// invocation: [key [nil value]]. The versions are dropped.

// hasVersion reports whether the value of an invocation has a version.
func hasVersion(f string, v *edn.Value) bool {
	if f != "read" && f != "write" && f != "cas" || !isKeyedPair(v) {
		return false
	}
	pair := v.Items[1].Items
	return pair[0].Kind == edn.Nil && pair[1].Sequence() == (f == "cas")
}

// withoutVersion turns [key [version value]] into [key value].
func withoutVersion(v *edn.Value) *edn.Value {
	if !isKeyedPair(v) {
		return v
	}
	plain := *v
	plain.Items = []edn.Value{v.Items[0], v.Items[1].Items[1]}
	return &plain
}

func isKeyedPair(v *edn.Value) bool {
	return v.Sequence() && len(v.Items) == 2 && v.Items[1].Sequence() && len(v.Items[1].Items) == 2
}
