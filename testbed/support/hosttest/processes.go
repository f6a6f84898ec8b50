//go:build linux

package hosttest

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"nines/adapters/host"
	"nines/bench"
	"nines/chaos"
)

// A Site is the part of a host's site that the suite uses.
type Site interface {
	host.Shell
	chaos.Linker
	Crash(node string) error
}

// processCluster is a heartbeatCluster whose nodes are processes on a site.
type processCluster struct {
	Site
	*receiveLog
	t     *testing.T
	nodes []string
	peers []string // NAME=ADDRESS arguments for Beat
	run   map[string]host.Running
}

func (h *processCluster) Nodes() []string    { return h.nodes }
func (h *processCluster) now() time.Duration { return monotonic() }
func (h *processCluster) Dial(context.Context, string, uint64) (bench.Client, error) {
	return nil, errors.New("these nodes only send heartbeats")
}

func (h *processCluster) Close() error {
	for _, n := range h.nodes {
		_ = h.Kill(n)
	}
	return nil
}

// startProcesses starts a node on each of the given places.
func startProcesses(t *testing.T, s Site, places []host.Place) *processCluster {
	t.Helper()
	h := &processCluster{Site: s, receiveLog: new(receiveLog), t: t, run: make(map[string]host.Running)}
	for _, p := range places {
		h.nodes = append(h.nodes, p.Name)
		h.peers = append(h.peers, p.Name+"="+p.PeerAt("7000"))
	}
	for _, n := range h.nodes {
		h.start(n)
	}
	return h
}

// Role is the first argument of a process that is started as a node. The test binary must then call
// [Beat] with the remaining arguments.
const Role = "beat"

func (h *processCluster) start(node string) {
	h.t.Helper()
	r, err := h.Start(node, host.Process{Argv: append([]string{"/proc/self/exe", Role, node}, h.peers...), Ports: []int{7000}}, &outputParser{receiveLog: h.receiveLog, by: node})
	if err != nil {
		h.t.Error(err)
		return
	}
	h.run[node] = r
}

// outputParser adds the lines that a node prints to the log.
type outputParser struct {
	*receiveLog
	by   string
	rest []byte
}

// Write implements [io.Writer].
func (h *outputParser) Write(text []byte) (int, error) {
	h.rest = append(h.rest, text...)
	for {
		line, rest, whole := bytes.Cut(h.rest, []byte("\n"))
		if !whole {
			return len(text), nil
		}
		b := heartbeat{to: h.by}
		if _, err := fmt.Sscan(string(line), &b.from, &b.sent, &b.got); err == nil {
			h.add(b)
		}
		h.rest = rest
	}
}

// Kill crashes the node. These nodes write no data, so a power loss would be no different.
func (h *processCluster) Kill(node string) error {
	err := h.Crash(node)
	if r := h.run[node]; r != nil {
		_ = r.Wait()
	}
	return err
}

func (h *processCluster) Restart(_ context.Context, node string) error {
	h.start(node)
	return nil
}

// monotonic reads a clock that all processes on the machine share.
func monotonic() time.Duration {
	var ts unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &ts)
	return time.Duration(ts.Nano())
}

// Beat runs a node: it sends heartbeats and prints those that it receives to out. args is the node's
// name followed by NAME=ADDRESS for every node.
func Beat(args []string, out io.Writer) error {
	me := args[0]
	l, err := net.Listen("tcp4", ":7000")
	if err != nil {
		return err
	}
	for _, peer := range args[1:] {
		if name, at, _ := strings.Cut(peer, "="); name != me {
			go func() {
				for {
					sendHeartbeats(me, at)
					time.Sleep(heartbeatInterval)
				}
			}()
		}
	}
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		go listen(c, out)
	}
}

// sendHeartbeats connects to a peer and sends heartbeats until the connection fails.
func sendHeartbeats(me, at string) {
	c, err := net.DialTimeout("tcp4", at, 50*time.Millisecond)
	if err != nil {
		return
	}
	defer c.Close()
	for {
		message := fmt.Sprintf("%-8s", me) + string(binary.BigEndian.AppendUint64(nil, uint64(monotonic())))
		if _, err := io.WriteString(c, message); err != nil {
			return
		}
		time.Sleep(heartbeatInterval)
	}
}

func listen(c net.Conn, out io.Writer) {
	defer c.Close()
	var message [16]byte
	for {
		if _, err := io.ReadFull(c, message[:]); err != nil {
			return
		}
		fmt.Fprintln(out, string(message[:8]), binary.BigEndian.Uint64(message[8:]), int64(monotonic()))
	}
}
