// Package sitefault finds the faults that a site injects into real servers without the help of their
// cluster. Every server that nines starts supports such a fault on the sites that implement its interface,
// so no system and no host lists it.
package sitefault

import "nines/chaos"

// All returns the capabilities of all these faults.
func All() (caps chaos.Caps) {
	for _, k := range chaos.Kinds() {
		if k.Traits().ImplementedBy != nil {
			caps |= k.Needs
		}
	}
	return caps
}

// Of returns the capabilities of those that a site implements. Only its type counts, so it may be a nil
// pointer.
func Of(site any) (caps chaos.Caps) {
	for _, k := range chaos.Kinds() {
		if implemented := k.Traits().ImplementedBy; implemented != nil && implemented(site) {
			caps |= k.Needs
		}
	}
	return caps
}
