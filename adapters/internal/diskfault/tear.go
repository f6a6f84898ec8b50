package diskfault

// armed returns the active torn-write fault that has not fired yet, or nil.
func (f *Faults) armed() *fault {
	for _, y := range f.list {
		if y.Tear != 0 && !y.fired {
			return y
		}
	}
	return nil
}

// Cut reports whether a fault cuts the power during the fsync that is starting. Each fault does so once.
// The caller calls over when it has applied the power loss to the medium.
func (f *Faults) Cut() (over func(), cut bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	y := f.armed()
	if y == nil || y.cut != nil {
		return nil, false
	}
	y.effects.Failed++
	y.cut = make(chan struct{})
	return func() { close(y.cut) }, true
}

// Torn returns the seed that decides which unsynced bytes survive a power loss, and whether they are
// corrupted. Each fault returns it once. A zero seed means that all unsynced bytes are lost. The caller
// calls tell with the number of unsynced bytes and the number that survived, intact or not.
func (f *Faults) Torn() (seed uint64, tell func(doubt, kept int)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	y := f.armed()
	if y == nil {
		return 0, nil
	}
	y.fired = true
	return y.Tear, func(doubt, kept int) {
		f.mu.Lock()
		defer f.mu.Unlock()
		y.effects.Torn += uint64(doubt)
		y.effects.Kept += uint64(kept)
	}
}
