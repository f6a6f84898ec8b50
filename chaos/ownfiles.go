package chaos

import (
	"errors"
)

// This file says which faults cannot affect in-process nodes that write ordinary files. Scenarios and clusters
// give the same reason.

// OwnFilesLack has the faults that need a disk whose fsyncs nines sees.
const OwnFilesLack = CanKill | CanDisk

// OwnFilesRefusal returns why a fault with these needs is not injected, or nil. own says whether the system has its own files.
func OwnFilesRefusal(own bool, needs Caps) error {
	switch {
	case !own || needs&OwnFilesLack == 0:
		return nil
	case needs&CanDisk != 0:
		return errors.New("it writes its own files, into which no disk fault can be injected")
	}
	return errors.New("it writes its own files, from which a power loss cannot be simulated: use crash or host-down")
}
