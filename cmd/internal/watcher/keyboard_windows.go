package watcher

// ignoreBackgroundRead does nothing, because Windows has no SIGTTIN.
func ignoreBackgroundRead() {}
