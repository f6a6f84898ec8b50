package kubernetes

// MachinesWith is [Site.Machines] for tests that do not compress the agent's binary.
var MachinesWith = (*Site).machines
