package service

import (
	"bytes"
	"errors"
	"fmt"
	"io"
)

const (
	// maxRead is how much of a body is read for no other reason than to see it arrive.
	maxRead = 1 << 20
	// maxSearched is how much of a body is searched for the required text. A body may be endless.
	maxSearched = 64 << 20
)

var (
	errNoText   = errors.New("unexpected body")
	errTooLarge = fmt.Errorf("unexpected body: the text of --body is not in its first %d MiB, which is the limit of the search", maxSearched>>20)
)

// search reads a body until it has found a text, which may be empty, and then up to [maxRead] more bytes.
// The verdict is nil if the body has the text. err is the error of a read.
func search(body io.Reader, text string) (verdict, err error) {
	const chunk = 32 << 10
	var window []byte
	wanted := []byte(text)
	for searched := 0; !bytes.Contains(window, wanted); {
		switch {
		case err == io.EOF:
			return errNoText, nil
		case err != nil:
			return nil, err
		case searched >= maxSearched:
			return errTooLarge, nil
		case window == nil:
			window = make([]byte, 0, len(text)+chunk)
		}
		kept := copy(window, window[max(0, len(window)-len(text)):]) // the text may span two reads
		var n int
		n, err = body.Read(window[kept:cap(window)])
		window = window[:kept+n]
		searched += n
	}
	if err == nil {
		_, err = io.CopyN(io.Discard, body, maxRead)
	}
	if err == io.EOF {
		return nil, nil
	}
	return nil, err
}
