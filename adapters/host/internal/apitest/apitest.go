// Package apitest implements the API server's side of the exec WebSocket protocol, for tests.
package apitest

import (
	"crypto/sha1"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"testing"
)

// Frame encodes an unmasked WebSocket frame.
func Frame(kind byte, payload string) []byte {
	if n := len(payload); n > 125 {
		return append([]byte{0x80 | kind, 126, byte(n >> 8), byte(n)}, payload...)
	}
	return append([]byte{0x80 | kind, byte(len(payload))}, payload...)
}

// Upgrade upgrades the connection of a request to a WebSocket.
func Upgrade(t *testing.T, w http.ResponseWriter, r *http.Request) net.Conn {
	t.Helper()
	sum := sha1.Sum([]byte(r.Header.Get("Sec-WebSocket-Key") + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"))
	conn, _, err := w.(http.Hijacker).Hijack()
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintf(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: %s\r\nSec-WebSocket-Protocol: v4.channel.k8s.io\r\n\r\n",
		base64.StdEncoding.EncodeToString(sum[:]))
	return conn
}

// Heartbeat is client-go's goroutine that pings a WebSocket. If the client closes the connection, the
// goroutine ends only at its next ping, up to 5 s later, so leak checks ignore it.
const Heartbeat = "k8s.io/client-go/tools/remotecommand.(*heartbeat).start"

// Finish closes a WebSocket normally, and waits for the client to do the same.
func Finish(conn net.Conn) {
	_, _ = conn.Write(Frame(8, "\x03\xe8"))
	_, _ = io.Copy(io.Discard, conn)
}

// ReadStdin returns the next input that a client sends to a command, or [io.EOF] when there is no more.
func ReadStdin(r io.Reader) ([]byte, error) {
	const binary, closing, stdin = 2, 8, 0
	for {
		kind, payload, err := readFrame(r)
		switch {
		case err != nil:
			return nil, err
		case kind == closing:
			return nil, io.EOF
		case kind == binary && payload[0] == stdin:
			return payload[1:], nil
		}
	}
}

// readFrame reads a client's frame, which is masked.
func readFrame(r io.Reader) (kind byte, payload []byte, err error) {
	head := make([]byte, 2)
	if _, err = io.ReadFull(r, head); err != nil {
		return 0, nil, err
	}
	kind, n := head[0]&0x0f, int(head[1]&0x7f)
	if head[0]&0x80 == 0 || head[1]&0x80 == 0 || n == 127 {
		return 0, nil, fmt.Errorf("a frame begins with %x", head)
	}
	if n == 126 {
		if _, err = io.ReadFull(r, head); err != nil {
			return 0, nil, err
		}
		n = int(head[0])<<8 | int(head[1])
	}
	mask := make([]byte, 4+n)
	_, err = io.ReadFull(r, mask)
	payload = mask[4:]
	for i := range payload {
		payload[i] ^= mask[i%4]
	}
	return kind, payload, err
}
