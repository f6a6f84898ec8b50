package service

import (
	"bytes"
	"context"
	"maps"
	"net/http"

	"nines/adapters/internal/httppool"
)

// newRequest returns the request of which each probe sends a copy. The user's headers replace the defaults.
func (h *HTTP) newRequest() (*http.Request, error) {
	q, err := http.NewRequest(h.Method, h.URL, bytes.NewReader(h.Data))
	if err != nil {
		return nil, err
	}
	q.Header.Set("User-Agent", "nines watch")
	if h.Authorization != "" {
		q.Header.Set("Authorization", h.Authorization)
	}
	maps.Copy(q.Header, h.Header)
	if h.asksForGzip() {
		q.Header.Set("Accept-Encoding", "gzip")
	}
	if host := h.Header.Get("Host"); host != "" { // net/http ignores this header
		q.Host = host
	}
	return q, nil
}

// asksForGzip reports whether the probe asks for a compressed response, as [http.Transport] would.
func (h *HTTP) asksForGzip() bool {
	return h.Method != http.MethodHead && h.Header.Get("Accept-Encoding") == "" && h.Header.Get("Range") == ""
}

// request returns the request for one probe. All share their URL and header, which a client only reads.
func (h *HTTP) request(ctx context.Context) (*http.Request, error) {
	shared, err := h.state.request()
	if err != nil {
		return nil, err
	}
	if isRepeatable(shared) {
		ctx = httppool.Repeatable(ctx)
	}
	q := shared.WithContext(ctx)
	q.Body, err = q.GetBody()
	return q, err
}

// isRepeatable reports whether a request changes nothing, or lets the server recognize a duplicate.
func isRepeatable(q *http.Request) bool {
	switch q.Method {
	case http.MethodGet, http.MethodHead, http.MethodOptions, http.MethodTrace:
		return true
	}
	return q.Header["Idempotency-Key"] != nil || q.Header["X-Idempotency-Key"] != nil
}
