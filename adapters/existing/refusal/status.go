package refusal

import (
	"errors"
	"sync"
	"time"
)

// ErrDenied marks a denial that [LacksPrivilege] cannot recognize by its text.
var ErrDenied = errors.New("the user may not send this request")

// A Backoff keeps a periodic request that the server denies from filling the server's audit log. The zero value is
// ready for use.
type Backoff struct {
	mu      sync.Mutex
	denial  error
	pause   time.Duration
	retryAt time.Time
}

// Do calls send, or returns the last denial if it is too early for that. The pause doubles with each denial in a row,
// so a privilege that was missing only briefly is noticed soon.
func (b *Backoff) Do(send func() error) error {
	if err := b.recentDenial(); err != nil {
		return err
	}
	err := send()
	b.mu.Lock()
	defer b.mu.Unlock()
	if !LacksPrivilege(err) {
		b.pause = 0
		return err
	}
	b.denial = err
	b.pause = max(time.Second, 2*b.pause)
	b.retryAt = time.Now().Add(b.pause)
	return err
}

func (b *Backoff) recentDenial() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if time.Now().Before(b.retryAt) {
		return b.denial
	}
	return nil
}

// A StatusReporter is a cluster that knows whether its nodes deny status requests. The method is unexported, so
// that a type can embed the interface without extending its API.
type StatusReporter interface{ deniedStatus() error }

// StatusFunc implements [StatusReporter].
type StatusFunc func() error

func (f StatusFunc) deniedStatus() error { return f() }

// DeniedStatus returns an error that names a node of the cluster which currently denies status requests, or nil.
func DeniedStatus(cluster any) error {
	if c, ok := cluster.(StatusReporter); ok {
		return c.deniedStatus()
	}
	return nil
}
