package chaos

// This file finds the faults that a site injects into real servers without the help of their
// cluster. Every server that nines starts supports such a fault on the sites that implement its interface,
// so no system and no host lists it.

// AllSiteCaps returns the capabilities of all these faults.
func AllSiteCaps() (caps Caps) {
	for _, k := range Kinds() {
		if k.Traits().ImplementedBy != nil {
			caps |= k.Needs
		}
	}
	return caps
}

// SiteCaps returns the capabilities of those that a site implements. Only its type counts, so it may be a nil
// pointer.
func SiteCaps(site any) (caps Caps) {
	for _, k := range Kinds() {
		if implemented := k.Traits().ImplementedBy; implemented != nil && implemented(site) {
			caps |= k.Needs
		}
	}
	return caps
}
