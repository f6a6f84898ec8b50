//go:build nines_no_etcdraft

package protocols

import "nines/adapters/system"

// etcdLibrary is empty for a module that needs a version of the library with which our adapter does not compile.
func etcdLibrary() []system.System { return nil }
