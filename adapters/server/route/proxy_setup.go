package route

import (
	"cmp"
	"fmt"
	"net"
	"os/exec"
	"strconv"

	"nines/adapters/host"
)

// Find returns the path of a proxy binary. Its Debian package is assumed to have the same name.
func Find(program string) (path string, err error) {
	for _, name := range []string{program, "/usr/sbin/" + program} { // /usr/sbin is often not on a user's PATH
		if path, err = exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", fmt.Errorf("this machine lacks %[1]s (Debian: apt-get install %[1]s)", program)
}

// Free returns two unused addresses for proxies. beside is as in [Start].
func Free(beside host.Place) (list [2]string, err error) {
	for i := range list {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return list, fmt.Errorf("find a port for a proxy: %w", err)
		}
		defer l.Close()
		list[i] = net.JoinHostPort(cmp.Or(beside.Client, "127.0.0.1"), strconv.Itoa(l.Addr().(*net.TCPAddr).Port))
	}
	return list, nil
}
