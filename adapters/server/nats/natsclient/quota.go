package natsclient

import (
	"context"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/host"
	"nines/internal/existing/footprint"
	"nines/internal/existing/refusal"
	"nines/internal/load/messaging"
)

// NATS takes a stream's max_bytes from the limits of the account and of the server at once, and clients cannot
// see the server's. So nines sets max_bytes only if the account requires it.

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

// unfilled returns the space that a stream has reserved from the limit, and does not use yet.
func (a account) unfilled(stream *jetstream.StreamInfo) int64 {
	c := stream.Config
	if c.Storage != jetstream.FileStorage || a.tiered && max(1, c.Replicas) != a.replicas {
		return 0
	}
	return max(0, c.MaxBytes-int64(stream.State.Bytes)) * a.copies(c.Replicas)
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
	err = p.denials.during(ctx, listSubject, func(ctx context.Context) error {
		streams := p.js.ListStreams(ctx)
		for stream := range streams.Info() {
			promised += a.unfilled(stream)
		}
		return streams.Err()
	})
	if isDenied(err) {
		return max(0, int64(a.ReservedStore)*a.copies(a.replicas)-a.usage(0).Used), nil
	}
	return promised, err
}

const listSubject = "STREAM.LIST"

// Meter returns a meter for the account's file storage, or for the bucket if that has a size limit.
func (s *There) Meter(at host.Place) footprint.Meter {
	return func(ctx context.Context) (footprint.Usage, error) {
		p, err := s.conn(at)
		if err != nil {
			return footprint.Usage{}, err
		}
		s.mu.Lock()
		bucket, limit := s.bucket, s.size.bytes
		s.mu.Unlock()
		if limit == 0 || s.messages {
			a, promised, err := s.account(ctx, p)
			if err != nil {
				return footprint.Usage{}, err
			}
			return a.usage(promised), nil
		}
		stream, err := p.js.Stream(ctx, streamOf(bucket))
		if err != nil {
			return footprint.Usage{}, err
		}
		return footprint.Usage{Used: int64(stream.CachedInfo().State.Bytes), Limit: limit, Quota: "reservation for nines"}, nil
	}
}
