package service

import (
	"bytes"
	"context"
	"net/http"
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
	for name, values := range h.Header {
		q.Header[name] = values
	}
	if host := h.Header.Get("Host"); host != "" { // net/http ignores this header
		q.Host = host
	}
	return q, nil
}

// request returns the request for one probe. All share their URL and header, which a client only reads.
func (h *HTTP) request(ctx context.Context) (*http.Request, error) {
	shared, err := h.state.request()
	if err != nil {
		return nil, err
	}
	q := shared.WithContext(ctx)
	q.Body, err = q.GetBody()
	return q, err
}
