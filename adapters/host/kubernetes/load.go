package kubernetes

import (
	"context"
	"debug/elf"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"

	"nines/adapters/host/internal/remote"
	"nines/adapters/host/kube"
)

// Hire copies a local binary to the next unused load agent pod and starts it there. It returns the
// process's standard input and output; closing them ends the process.
func (s *Site) Hire(ctx context.Context, program string, args ...string) (io.ReadWriteCloser, error) {
	var idle []string
	s.mu.Lock()
	for name := range s.seen {
		if strings.HasPrefix(name, s.name+"-load-") {
			idle = append(idle, name)
		}
	}
	s.mu.Unlock()
	if s.usedLoadPods >= len(idle) {
		return nil, fmt.Errorf("all %d pods for load agents are in use", len(idle))
	}
	slices.Sort(idle)
	pod := idle[s.usedLoadPods]
	packed := s.packed[program]
	if packed == nil {
		var err error
		if packed, err = remote.Compress(program); err != nil {
			return nil, err
		}
		s.packed[program] = packed
	}
	const hint = "/nines/nines"
	p, err := s.copyAndStart(ctx, container{pod, "load", "/bin/busybox"}, packed, append([]string{hint}, args...))
	if err != nil {
		return nil, fmt.Errorf("run a load agent in pod %s: %w", pod, err)
	}
	s.usedLoadPods++
	return p, nil
}

// A container identifies a container of a pod, and the path of busybox in it.
type container struct{ pod, name, busybox string }

// copyAndStart decompresses a binary to the path argv[0] in a container and starts it. It fsyncs the
// binary first, so that the kernel does not write it back during the trial.
func (s *Site) copyAndStart(ctx context.Context, c container, packed []byte, argv []string) (*kube.Process, error) {
	const unpack = `$0 mkdir -p "${1%/*}" && $0 head -c $2 | $0 gunzip -c >"$1" && $0 chmod 755 "$1" && $0 sync "$1"`
	if _, err := s.api.Exec(ctx, c.pod, c.name, packed, c.busybox, "sh", "-c", unpack, c.busybox, argv[0], fmt.Sprint(len(packed))); err != nil {
		return nil, fmt.Errorf("copy the binary: %w", err)
	}
	return s.api.Start(ctx, c.pod, c.name, argv...)
}

// Portable reports whether a binary is statically linked, and therefore runs in any pod of the same
// platform.
func Portable(program string) (bool, error) {
	f, err := elf.Open(program)
	if err != nil {
		return false, err
	}
	defer f.Close()
	return !slices.ContainsFunc(f.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP }), nil
}

// DialInside connects from one pod to another. The address has the form that [Site.Dial] takes.
func DialInside(ctx context.Context, address string) (net.Conn, error) {
	pod, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	if !strings.Contains(pod, ".") { // a pod that nines created: add the name of its Service
		pod += "." + pod[:max(0, strings.LastIndexByte(pod, '-'))]
	}
	return new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(pod, port))
}
