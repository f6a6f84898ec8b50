package nats

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/messaging"
	"nines/adapters/existing/reconnect"
	"nines/adapters/existing/refusal"
	"nines/adapters/host"
)

// NATS takes a stream's max_bytes from the limits of the account and of the server at once, whether it is used or
// not. Nor does that keep the other streams from filling the server. So nines sets max_bytes only if the account requires it.

// Expect tells the client what will be written, before the first request.
func (s *There) Expect(v footprint.Volume) { s.volume = v }

// Reserved implements [footprint.Reserver].
func (s *There) Reserved() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.size.reserved
}

// An account is the part of a NATS account's JetStream limits that applies to a number of replicas.
type account struct {
	jetstream.Tier
	replicas  int
	tiered    bool // the limits are only for streams with that many replicas
	countsAll bool // each replica counts against the limit, instead of one
}

func accountOf(info *jetstream.AccountInfo, replicas int, serverVersion string) account {
	tier, tiered := info.Tiers["R"+strconv.Itoa(replicas)]
	if !tiered {
		return account{Tier: info.Tier, replicas: replicas, countsAll: true}
	}
	// A tier's limit came to be for one replica in the course of NATS 2.10. Counting all errs on the safe side.
	var major, minor int
	_, _ = fmt.Sscanf(serverVersion, "%d.%d", &major, &minor) // an unknown version counts as old
	return account{Tier: tier, replicas: replicas, tiered: true, countsAll: major < 2 || major == 2 && minor < 11}
}

// copies returns how often a stream's bytes count against the limit.
func (a account) copies(replicas int) int64 {
	if a.countsAll {
		return int64(max(1, replicas))
	}
	return 1
}

// usage returns the usage in the terms of the limit. NATS reports the sum of all replicas.
func (a account) usage(promised int64) footprint.Usage {
	used := int64(a.Store) * a.copies(a.replicas) / int64(a.replicas)
	return footprint.Usage{Used: used, Promised: promised, Limit: a.Limits.MaxStore, Quota: "JetStream account limit"}
}

// reservedBy returns the space that a stream has reserved from the limit.
func (a account) reservedBy(c jetstream.StreamConfig) int64 {
	if c.Storage != jetstream.FileStorage || a.tiered && max(1, c.Replicas) != a.replicas {
		return 0
	}
	return max(0, c.MaxBytes) * a.copies(c.Replicas)
}

// unfilled returns the part of that space which it does not use yet.
func (a account) unfilled(stream *jetstream.StreamInfo) int64 {
	return max(0, a.reservedBy(stream.Config)-int64(stream.State.Bytes)*a.copies(stream.Config.Replicas))
}

// A size is the limits of a stream or a bucket. 0 means no limit.
type size struct {
	messages, bytes int64
	reserved        int64 // what bytes takes from the account
}

// sizeFor returns the limits that hold v, as far as they fit into the share of the free space that nines takes.
func (a account) sizeFor(v footprint.Volume, messages bool, promised int64) (size, error) {
	if !messages && !a.Limits.MaxBytesRequired {
		return size{}, nil // the quota guard limits a bucket
	}
	const overhead = 64 // a stored message has 30 bytes besides its subject and its payload
	record := int64(overhead + v.ValueSize)
	bytes := v.Space()
	if messages {
		bytes = min(messaging.MaxBacklogBytes, messaging.MaxBacklog*record)
	}
	u := a.usage(promised)
	if u.Limit > 0 {
		bytes = min(bytes, u.Allowance()/a.copies(a.replicas))
	}
	if bytes < record {
		return size{}, refusal.Unsuitable(fmt.Errorf("%w: free some space, or use --read-only", &footprint.QuotaError{Usage: u}))
	}
	if !a.Limits.MaxBytesRequired {
		return size{messages: bytes / record}, nil
	}
	if most := a.Limits.StoreMaxStreamBytes; most > 0 {
		bytes = min(bytes, most)
	}
	return size{messages: bytes / record, bytes: bytes, reserved: bytes * a.copies(a.replicas)}, nil
}

// account returns the limits of the account, and the space that it has promised to other streams.
func (s *There) account(ctx context.Context, p *nodeConn) (a account, promised int64, err error) {
	info, err := p.js.AccountInfo(ctx)
	if err != nil {
		return a, 0, err
	}
	a = accountOf(info, s.replicas(), p.conn.ConnectedServerVersion())
	if known := s.promised.Load(); known != nil {
		return a, *known, nil
	}
	if a.Limits.MaxStore <= 0 {
		return a, 0, nil
	}
	if promised, err = p.readPromised(ctx, a); err == nil {
		s.promised.Store(&promised)
	}
	return a, promised, err
}

// readPromised lists the streams, because the account's sum of reservations is missing before NATS 2.10, and
// tells neither their replicas nor how full they are. It serves for a user who may not list them.
func (p *nodeConn) readPromised(ctx context.Context, a account) (promised int64, err error) {
	err = p.eachStream(ctx, func(stream *jetstream.StreamInfo) { promised += a.unfilled(stream) })
	if isDenied(err) {
		return max(0, int64(a.ReservedStore)*a.copies(a.replicas)-a.usage(0).Used), nil
	}
	return promised, err
}

func (p *nodeConn) eachStream(ctx context.Context, visit func(*jetstream.StreamInfo)) error {
	return p.denials.during(ctx, listSubject, func(ctx context.Context) error {
		streams := p.js.ListStreams(ctx)
		for stream := range streams.Info() {
			visit(stream)
		}
		return streams.Err()
	})
}

const listSubject = "STREAM.LIST"

// Meter returns a meter for the bucket if that has a size limit. Otherwise it is for the file storage of the account
// or of the server, whichever has less room.
func (s *There) Meter(at host.Place) footprint.Meter {
	return func(ctx context.Context) (u footprint.Usage, err error) {
		p, err := s.conn(at)
		if err != nil {
			return u, err
		}
		s.mu.Lock()
		bucket, limit := s.bucket, s.size.bytes
		s.mu.Unlock()
		if limit == 0 || s.messages {
			return s.storageUsage(ctx, p)
		}
		err = p.denials.during(ctx, "STREAM.INFO."+streamOf(bucket), func(ctx context.Context) error {
			stream, err := p.js.Stream(ctx, streamOf(bucket))
			if err == nil {
				u = footprint.Usage{Used: int64(stream.CachedInfo().State.Bytes), Limit: limit, Quota: "reservation for nines"}
			}
			return err
		})
		return u, unknownIfDenied(ctx, err)
	}
}

func (s *There) storageUsage(ctx context.Context, p *nodeConn) (footprint.Usage, error) {
	var (
		a        account
		promised int64
	)
	err := p.denials.during(ctx, "API.INFO", func(ctx context.Context) (err error) {
		a, promised, err = s.account(ctx, p)
		return err
	})
	if err != nil {
		return footprint.Usage{}, unknownIfDenied(ctx, err)
	}
	u := a.usage(promised)
	if a.Limits.MaxBytesRequired { // NATS has checked the size of every stream against the server's limit
		return u, nil
	}
	store, err := s.serverStore(ctx, p, a)
	switch {
	case u.Limit > 0 && errors.As(err, new(*footprint.UnknownQuotaError)): // the operator has said what the account may use
		return u, nil
	case err != nil:
		return u, err
	case store.limit > 0 && (u.Limit <= 0 || store.usage(store.start).Allowance() < store.start.usage(promised).Allowance()/a.copies(a.replicas)):
		return store.usage(a), nil
	}
	return u, nil
}

// unknownIfDenied explains the error of a request for the usage. The server's error names the subject.
func unknownIfDenied(ctx context.Context, err error) error {
	if isDenied(err) {
		return &footprint.UnknownQuotaError{Cause: reconnect.Reason(ctx, err), Fix: "allow the user to publish to that subject, or to $JS.API.>"}
	}
	return err
}
