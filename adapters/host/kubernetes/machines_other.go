//go:build !linux

package kubernetes

import (
	"errors"

	"nines/adapters/host"
)

// Machines refuses, and closes s.
func (s *Site) Machines(host.World) (host.Site, error) {
	return nil, errors.Join(errors.New("privileged pods run this same program: start it on Linux"), s.Close())
}
