package refusal

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"regexp"
	"strings"
	"time"

	"nines/adapters/existing/reconnect"
)

// Many servers close the connection without a word if the client's use of TLS is not what they expect. So
// does a proxy without a backend, which is transient. A diagnosis tells the two apart by what the port does
// respond to.

// inconclusive matches the errors of a connection that was accepted, and then lost or ignored.
var inconclusive = regexp.MustCompile(`EOF|connection reset|broken pipe|forcibly closed|connection was aborted|closed idle connection|deadline exceeded|` +
	`timeout|timed out|granted no session|malformed HTTP|server preface|can't parse|invalid reply|could not be established|^status 400\b`)

// Inconclusive reports whether [Endpoint.Explain] opens connections for an error that is no refusal by itself.
func (e Endpoint) Inconclusive(err error) bool {
	return err != nil && e.Protocol != nil && e.Protocol.greeting != "" && inconclusive.MatchString(err.Error())
}

const defaultReplyTimeout = 250 * time.Millisecond

// diagnose returns the mismatch in the use of TLS that explains err, or nil if it finds none. Once the
// server has responded, it waits up to replyTimeout for the next response. The whole diagnosis takes at most
// four times as long.
func (e Endpoint) diagnose(ctx context.Context, err error, replyTimeout time.Duration) *Error {
	if !e.Inconclusive(err) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 4*replyTimeout)
	defer cancel()
	began, shaking := time.Now(), make(chan handshake)
	within, stop := context.WithCancel(ctx)
	defer stop()
	go func() { shaking <- e.handshake(within, replyTimeout) }()
	plain := e.answersPlainText(ctx)
	if plain { // a server without TLS may wait forever for the rest of what it takes for a request
		giveUp := time.AfterFunc(replyTimeout+4*time.Since(began), stop)
		defer giveUp.Stop()
	}
	h := <-shaking
	badRequest := strings.HasPrefix(err.Error(), "status 400") // how web servers refuse plain text, or a client without a certificate
	refuse := func(cause, fix string) *Error {
		return &Error{Node: e.Node, Cause: cause + " (" + reconnect.Reason(ctx, err) + ")", Fix: fix}
	}
	switch {
	case e.TLS == nil && h.speaksTLS && (!plain || badRequest):
		return refuse("the port requires TLS", e.Protocol.useTLS())
	case e.TLS == nil:
		return nil
	case h.connected && !h.speaksTLS && plain:
		return refuse("the port does not use TLS", e.Protocol.usePlainText())
	case h.err != nil && (badClientCert.MatchString(h.err.Error()) || failedHandshake.MatchString(h.err.Error())):
		return e.Match(ctx, h.err)
	case h.lacksCert && (h.err != nil || badRequest):
		return refuse("the server requires a valid client certificate from an authority that it trusts", e.Protocol.setClientCert())
	}
	return nil
}

// dial opens a connection that is closed when ctx ends, or by the returned function.
func (e Endpoint) dial(ctx context.Context) (net.Conn, func(), error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", e.Address)
	if err != nil {
		return nil, nil, err
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	return conn, func() { stop(); _ = conn.Close() }, nil
}

// answersPlainText reports whether the port responds to the protocol's greeting with anything but TLS.
func (e Endpoint) answersPlainText(ctx context.Context) bool {
	conn, hangUp, err := e.dial(ctx)
	if err != nil {
		return false
	}
	defer hangUp()
	var start [3]byte
	if _, err = io.WriteString(conn, e.Protocol.greeting); err == nil {
		_, err = io.ReadFull(conn, start[:])
	}
	const alertRecord, majorVersion = 21, 3
	return err == nil && (start[0] != alertRecord || start[1] != majorVersion)
}

// A handshake is the result of a TLS handshake after which the client sent nothing.
type handshake struct {
	connected bool
	speaksTLS bool
	lacksCert bool  // the server requested a client certificate, and the client has no valid one that fits
	err       error // how the server ended the connection; nil if it kept it open
}

func (e Endpoint) handshake(ctx context.Context, replyTimeout time.Duration) (h handshake) {
	conn, hangUp, err := e.dial(ctx)
	if err != nil {
		return h
	}
	defer hangUp()
	h.connected = true
	cfg := &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: true} // no data is exchanged, and the real client reports a bad certificate
	cfg.ServerName, _, _ = net.SplitHostPort(e.Address)
	cfg.VerifyConnection = func(tls.ConnectionState) error {
		h.speaksTLS = true
		return nil
	}
	cfg.GetClientCertificate = func(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
		for i := 0; e.TLS != nil && i < len(e.TLS.Certificates); i++ {
			if cert := &e.TLS.Certificates[i]; request.SupportsCertificate(cert) == nil && (cert.Leaf == nil || time.Now().Before(cert.Leaf.NotAfter)) {
				return cert, nil
			}
		}
		h.lacksCert = true
		return new(tls.Certificate), nil
	}
	began, secure := time.Now(), tls.Client(conn, cfg)
	if err = secure.Handshake(); err == nil && e.TLS != nil { // in TLS 1.3 the verdict on the client comes after the handshake
		_ = conn.SetReadDeadline(time.Now().Add(replyTimeout + time.Since(began))) // it fails only on a closed connection
		_, err = secure.Read(make([]byte, 1))
	}
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "remote error" { // an alert
		h.speaksTLS = true
	}
	if ctx.Err() == nil && (op == nil || !op.Timeout()) {
		h.err = err
	}
	return h
}
