package watch

// ignoreBackgroundRead does nothing, because Windows has no SIGTTIN.
func ignoreBackgroundRead() {}
