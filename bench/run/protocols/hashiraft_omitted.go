//go:build nines_no_hashiraft

package protocols

import "nines/adapters/system"

// hashicorpLibrary is empty for a module that needs a version of the library with which our adapter does not compile.
func hashicorpLibrary() []system.System { return nil }
