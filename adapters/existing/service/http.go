package service

import (
	"cmp"
	"compress/gzip"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"

	"nines/adapters/existing/reconnect"
	"nines/adapters/existing/refusal"
	"nines/adapters/internal/httppool"
	"nines/bench"
)

// HTTP probes a service with a request.
type HTTP struct {
	URL           string
	Method        string // "" means GET
	Header        http.Header
	Data          []byte // the request body
	Status        int    // required status; 0 accepts any 2xx, and 304
	Body          string // required substring of the body
	Authorization string // value of the Authorization header, if not empty
	TLS           *tls.Config

	state *httpState
}

type httpState struct {
	request func() (*http.Request, error) // builds it once
	client  atomic.Pointer[httppool.Pool]
	limiter reconnect.Limiter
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
		verdict, err = h.searchBody(r)
		return err
	})
	if err != nil {
		return cause(err)
	}
	return cmp.Or(h.checkStatus(r), verdict)
}

// searchBody calls [search] with the body of a response, unpacked if the probe has asked for compression.
func (h *HTTP) searchBody(r *http.Response) (verdict, err error) {
	if strings.EqualFold(r.Header.Get("Content-Encoding"), "gzip") && h.asksForGzip() {
		if plain, err := gzip.NewReader(r.Body); err == nil {
			return search(plain, h.Body)
		} else if err != io.EOF { // an empty body has no gzip header
			return nil, err
		}
	}
	return search(r.Body, h.Body)
}

// checkStatus accepts a redirect only as the required status. It may come from a proxy in front of a service that is
// down, or lead to a maintenance or login page. 304 (not modified) is no redirect.
func (h *HTTP) checkStatus(r *http.Response) error {
	switch code := r.StatusCode; {
	case code == h.Status, h.Status == 0 && (code/100 == 2 || code == http.StatusNotModified):
		return nil
	case code == http.StatusTooManyRequests:
		return errors.New("status 429 (too many requests): lower --rate")
	case code/100 == 3 && code != http.StatusNotModified:
		return &refusal.Redirect{Status: code, To: targetOf(r)}
	}
	return fmt.Errorf("status %d", r.StatusCode)
}

// targetOf returns where a redirect leads, without the parts that usually hold secrets, or "" if it does not say.
func targetOf(r *http.Response) string {
	to, err := r.Location()
	if err != nil {
		return ""
	}
	path, _, _ := strings.Cut(to.Path, ";") // as in /login;jsessionid=…
	return (&url.URL{Scheme: to.Scheme, Host: to.Host, Path: path}).String()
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
