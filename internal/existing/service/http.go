package service

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"

	"nines/bench"
	"nines/internal/existing/httppool"
	"nines/internal/existing/reconnect"
)

// HTTP probes a service with a request.
type HTTP struct {
	URL           string
	Method        string // "" means GET
	Header        http.Header
	Data          []byte // the request body
	Status        int    // required status; 0 accepts any 2xx, and 3xx until the first 2xx response
	Body          string // required substring of the body
	Authorization string // value of the Authorization header, if not empty
	TLS           *tls.Config

	state *httpState
}

type httpState struct {
	request  func() (*http.Request, error) // builds it once
	client   atomic.Pointer[httppool.Pool]
	limiter  reconnect.Limiter
	direct   atomic.Bool              // the service has responded with success instead of a redirect
	redirect atomic.Pointer[redirect] // the first redirect that counted as a success
}

// Open validates the URL and creates the client. It sends no request.
func (h *HTTP) Open() error {
	u, err := url.Parse(h.URL)
	switch {
	case err != nil: // err would include any password in the URL
		return errors.New("http: invalid URL: want http://HOST:PORT/PATH")
	case u.User != nil:
		return errors.New("http: a user name or password in the URL would appear in process lists and reports: remove it and use --credentials")
	case u.Scheme != "http" && u.Scheme != "https" || u.Host == "":
		return fmt.Errorf("http: %q: want http://HOST:PORT/PATH or https://…", h.URL)
	}
	h.state = &httpState{request: sync.OnceValues(h.newRequest)}
	h.state.client.Store(h.newClient())
	return nil
}

// Probe implements [Prober].
func (h *HTTP) Probe(ctx context.Context) error {
	client := h.state.client.Load()
	release, err := h.state.limiter.Acquire(ctx, client, bench.Read, maxConnections)
	if err != nil {
		return err
	}
	defer release()
	return h.probe(ctx, client)
}

func (h *HTTP) probe(ctx context.Context, client *httppool.Pool) error {
	q, err := h.request(ctx)
	if err != nil {
		return err
	}
	var (
		r       *http.Response
		verdict error
	)
	err = client.Stream(q, func(response *http.Response) (err error) {
		r = response
		verdict, err = search(r.Body, h.Body)
		return err
	})
	if err != nil {
		return cause(err)
	}
	if err := h.checkStatus(r.StatusCode); err != nil {
		return err
	}
	if r.StatusCode/100 == 3 && h.state.redirect.Load() == nil {
		h.noteRedirect(r)
	}
	return verdict
}

func (h *HTTP) checkStatus(code int) error {
	switch class := code / 100; {
	case code == h.Status:
		return nil
	case code == http.StatusTooManyRequests:
		return errors.New("status 429 (too many requests): lower --rate")
	case h.Status != 0, class != 2 && class != 3:
		return fmt.Errorf("status %d", code)
	case class == 2:
		h.state.direct.Store(true)
	case h.state.direct.Load(): // the new redirect typically leads to a maintenance or login page
		return fmt.Errorf("status %d (a redirect, from a URL that did not redirect before)", code)
	}
	return nil
}

// A redirect is the status and the target of a response.
type redirect struct {
	status int
	to     string
}

func (h *HTTP) noteRedirect(r *http.Response) {
	if to, err := r.Location(); err == nil { // 304 has no target, and is no redirect
		to.User, to.RawQuery, to.Fragment = nil, "", "" // these may hold secrets
		h.state.redirect.Store(&redirect{r.StatusCode, to.String()})
	}
}

// Redirect returns the status and the target of the redirect that is all that the probes check. The status
// is 0 if the URL has responded without a redirect, or not at all.
func (h *HTTP) Redirect() (status int, to string) {
	if r := h.state.redirect.Load(); r != nil && !h.state.direct.Load() {
		return r.status, r.to
	}
	return 0, ""
}

// Close implements [Prober].
func (h *HTTP) Close() error {
	h.state.client.Load().Close()
	return nil
}

// cause strips the address, which the caller already knows, from err.
func cause(err error) error {
	if op, ok := errors.AsType[*net.OpError](err); ok {
		err = op.Err
	}
	return err
}
