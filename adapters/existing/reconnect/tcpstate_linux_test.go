package reconnect

import (
	"crypto/tls"
	"io"
	"net"
	"testing"
)

func TestOf(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	if got, want := TCPStateOf(client), (TCPState{Known: true}); got != want {
		t.Errorf("a new connection: got %+v, want %+v", got, want)
	}
	_, _ = io.WriteString(client, "hello")
	_, _ = io.CopyN(io.Discard, server, 5)
	_, _ = io.WriteString(server, "hi")
	_ = server.Close()
	_, _ = io.Copy(io.Discard, client)
	if got, want := TCPStateOf(tls.Client(client, nil)), (TCPState{Known: true, Acknowledged: 5, Received: 3, ClosedByPeer: true}); got != want {
		t.Errorf("a closed connection: got %+v, want %+v", got, want)
	}
}
