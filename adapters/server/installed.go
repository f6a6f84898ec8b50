package server

import (
	"bytes"
	"errors"
	"fmt"

	"nines/adapters/host"
)

// On returns the version of the binary that is installed on the machines of a site. All must have the
// same version.
func (p *Program) On(site host.Site) (version string, err error) {
	shell, ok := site.(host.Shell)
	if !ok {
		return "", errors.New("query the server's version: the host cannot start processes")
	}
	for i, at := range site.Places() {
		v, err := p.versionOn(shell, at.Name)
		switch {
		case err != nil:
			return "", fmt.Errorf("%s on the machine of node %s (%s): %w; install it there (Debian: apt-get install %s)", p.Name, at.Name, at.Client, err, p.Debian)
		case i > 0 && v != version:
			return "", fmt.Errorf("%s is %s on the machine of node %s, and %s on the machine of node %s: all machines must have the same version", p.Name, v, at.Name, version, site.Places()[0].Name)
		}
		version = v
	}
	return version, p.Check(version)
}

func (p *Program) versionOn(shell host.Shell, node string) (string, error) {
	var out bytes.Buffer
	r, err := shell.Start(node, host.Process{Argv: p.versionCommand(p.Name), Once: true, Installed: true}, &out)
	if err == nil {
		err = r.Wait()
	}
	if err != nil {
		return "", err
	}
	return p.parseVersion(out.String())
}
