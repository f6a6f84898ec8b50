//go:build nines_no_etcdraft

package controls

func etcdControls() []Control { return nil }
