package chaos

import "slices"

// A fallibleFault is an injected fault that asks the system to do something.
type fallibleFault interface {
	failed() bool
}

// failed reports whether the system did not complete what a fault, or one of its parts, asked of it,
// such as a leadership transfer. The fault still took place, so this is a result and not an error.
func failed(in Injected) bool {
	switch x := in.(type) {
	case injectedParts:
		return slices.ContainsFunc(x, failed)
	case *activeSequence:
		return slices.ContainsFunc(x.healed, failed)
	case *chosenAlternative:
		return failed(x.Injected)
	case *injectedAtPoint:
		return failed(x.Injected)
	case fallibleFault:
		return x.failed()
	}
	return false
}
