package footprint

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/bench"
)

// outOfSpace matches the errors with which a server says that it has no room for a write. It matches their text,
// because drivers, HTTP gateways and proxies pass on nothing else.
var outOfSpace = regexp.MustCompile(strings.Join([]string{
	`(?i:no space left on device|disk quota exceeded)`, // ENOSPC and EDQUOT, in the message of any product
	`database space exceeded`,                          // etcd's NOSPACE alarm
	`\bOOM command not allowed|\bMISCONF\b`,            // Redis at maxmemory, or unable to write to its disk
	`err_code=(10002|10023|10047)\b`,                   // NATS at the limit of the account or of the server
	`SQLSTATE 53100`,                                   // PostgreSQL's disk_full
	`\bError (1021|1114|3675)\b`,                       // MySQL's full disk, table and tablespace
	`\bError (3|1026|1030|1180)\b.*\b(28|122)\b`,       // MySQL's failed write, with the errno of ENOSPC or EDQUOT
	`OutOfDiskSpace|DiskUseThresholdExceeded`,          // MongoDB
	`over your space quota`,                            // MongoDB Atlas
	`during a resource alarm`,                          // RabbitMQ's connection.blocked
	zooKeeperQuota,
	`\bstatus 507\b`, // HTTP's Insufficient Storage
}, "|"))

// zooKeeperQuota is the error QUOTAEXCEEDED, for which the client library has no name.
const zooKeeperQuota = "unknown error: -125"

// A FullError reports that a server is out of space. nines may have taken the last of it, so what fails from then on
// says nothing about the server.
type FullError struct {
	Sign    string    // the server's error, or what else shows it
	Since   time.Time // when the request that shows it was sent
	Evicted bool      // the server has dropped keys, which may be those of nines
}

const fullText = "the cluster is out of space ("

func (e *FullError) Error() string { return fullText + e.Sign + ")" }

// FullErrorIn returns the [FullError] in a failure of which only the text is left, or nil.
func FullErrorIn(failure string) error {
	if _, sign, ok := strings.Cut(failure, fullText); ok {
		sign, _, _ = strings.Cut(sign, "\n")
		return &FullError{Sign: strings.TrimSuffix(sign, ")")}
	}
	return nil
}

// A Brake ends the requests to a cluster at the first response which says that it is out of space. The zero value
// does nothing, because a cluster that nines has started is measured with a full disk too. See [Arm].
type Brake struct {
	acknowledged atomic.Int64 // successful writes

	mu     sync.Mutex
	pulled chan struct{} // nil until the brake is armed; closed when full is set
	full   atomic.Pointer[FullError]
}

// Braked is a cluster whose sessions pass through a [Brake].
type Braked interface {
	Brake() *Brake
}

// Arm returns the brake of a cluster, which applies to the sessions that are opened from now on. If the cluster is not
// [Braked], no request pulls it.
func Arm(cluster any) *Brake {
	b := new(Brake)
	if c, ok := cluster.(Braked); ok {
		b = c.Brake()
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.pulled == nil {
		b.pulled = make(chan struct{})
	}
	return b
}

// Pulled returns a channel that is closed when the cluster is out of space. It is nil unless b is armed.
func (b *Brake) Pulled() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.pulled
}

// Until returns a context that also ends when the cluster is out of space.
func (b *Brake) Until(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		select {
		case <-b.Pulled():
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}

// Err returns a [FullError] if the cluster is out of space, and otherwise nil.
func (b *Brake) Err() error {
	if full := b.full.Load(); full != nil {
		return full
	}
	return nil
}

func (b *Brake) pull(full *FullError) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.pulled != nil && b.full.CompareAndSwap(nil, full) {
		close(b.pulled)
	}
}

// Observe takes the error of a request that was sent at the given time, and pulls the brake if the server is out of
// space. A fatal error is about this machine, such as the disk of a driver.
func (b *Brake) Observe(ctx context.Context, sent time.Time, err error) {
	if err != nil && b.Err() == nil && !errors.Is(err, bench.ErrFatal) && outOfSpace.MatchString(err.Error()) {
		sign := strings.Replace(reconnect.Reason(ctx, err), zooKeeperQuota, "quota exceeded", 1)
		b.pull(&FullError{Sign: sign, Since: sent})
	}
}

// Wrap returns a session that obeys the brake, or the session itself if b is not armed.
func (b *Brake) Wrap(session bench.Client) bench.Client {
	if b.Pulled() == nil {
		return session
	}
	return brakedSession{session, b}
}

type brakedSession struct {
	bench.Client
	brake *Brake
}

// Unwrap returns the session of the product, which may have further methods.
func (s brakedSession) Unwrap() bench.Client { return s.Client }

// Do implements [bench.Client]. Once the brake is pulled, it refuses reads too, because one may create a table. Every
// failure then counts as canceled, so that it is no error of the service.
func (s brakedSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	if full := s.brake.Err(); full != nil {
		return bench.Reply{}, reconnect.Mark(fmt.Errorf("%w: %w", full, bench.ErrRejected), bench.ErrCanceled)
	}
	sent := time.Now()
	r, err := s.Client.Do(ctx, op)
	s.brake.Observe(ctx, sent, err)
	switch {
	case err != nil && s.brake.Err() != nil:
		err = reconnect.Mark(err, bench.ErrCanceled)
	case err == nil && op.Kind != bench.Read && op.Kind != bench.Receive:
		s.brake.acknowledged.Add(1)
	}
	return r, err
}
