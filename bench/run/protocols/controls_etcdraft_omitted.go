//go:build nines_no_etcdraft

package protocols

func etcdControls() []Control { return nil }
