package httppool

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// encode writes a request to an empty buffer, with a header that asks for gzip if gzipped is true.
func encode(b *bytes.Buffer, q *http.Request, gzipped bool) error {
	if err := checkHeader(q.Header); err != nil {
		return err
	}
	if err := q.Write(b); err != nil {
		return err
	}
	if gzipped { // the request's own header must not change, and a copy of it is expensive
		end := bytes.Index(b.Bytes(), []byte("\r\n\r\n"))
		*b = *bytes.NewBuffer(slices.Insert(b.Bytes(), end, []byte("\r\nAccept-Encoding: gzip")...))
	}
	return nil
}

// checkHeader refuses the fields that [http.Request.Write] would drop, change or send although they are
// invalid (RFC 9110, section 5).
func checkHeader(h http.Header) error {
	for name, values := range h {
		if !httpguts.ValidHeaderFieldName(name) {
			return fmt.Errorf("http: invalid header field name %q", name)
		}
		for _, v := range values {
			if !httpguts.ValidHeaderFieldValue(v) {
				return fmt.Errorf("http: invalid header field value for %q", name) // the value may be a secret
			}
		}
	}
	return nil
}

// mayAskForGzip reports whether [http.Transport] would ask for a compressed response.
func mayAskForGzip(q *http.Request) bool {
	return q.Method != http.MethodHead && q.Header.Get("Accept-Encoding") == "" && q.Header.Get("Range") == ""
}

// decompress makes a response that is compressed with gzip look like one that is not.
func decompress(r *http.Response) {
	if !strings.EqualFold(r.Header.Get("Content-Encoding"), "gzip") {
		return
	}
	r.Header.Del("Content-Encoding")
	r.Header.Del("Content-Length")
	r.ContentLength = -1
	r.Uncompressed = true
	r.Body = &gzipBody{ReadCloser: r.Body}
}

// A gzipBody decompresses a body. It reads nothing before its first Read.
type gzipBody struct {
	io.ReadCloser
	plain *gzip.Reader
	err   error // why there is no plain
}

// Read implements [io.Reader].
func (b *gzipBody) Read(p []byte) (int, error) {
	if b.plain == nil && b.err == nil {
		b.plain, b.err = gzip.NewReader(b.ReadCloser)
	}
	if b.err != nil {
		return 0, b.err
	}
	return b.plain.Read(p)
}
