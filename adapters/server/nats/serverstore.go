package nats

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"

	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/reconnect"
)

// Only the system account may read a server's max_file_store. But NATS checks a stream's max_bytes against the part of
// it that no stream has reserved, and does so before some other checks. So a request that fails one of those tells
// whether a size would fit, and reserves nothing.

// A serverStore is the file storage of the servers that no stream has reserved. What other accounts store there is
// not visible.
type serverStore struct {
	limit int64   // of one server; 0 if it is unknown, or the account's limit is lower
	used  int64   // by the account's streams without max_bytes, on the server that has the most of them
	start account // at the time of used
	err   error   // why the limit is unknown
}

// usage assumes that the account has grown evenly on all replicas.
func (s *serverStore) usage(now account) footprint.Usage {
	grown := (int64(now.Store) - int64(s.start.Store)) / int64(now.replicas)
	return footprint.Usage{Used: max(0, s.used+grown), Limit: s.limit, Quota: "unreserved max_file_store"}
}

// serverStore measures the servers' storage once, which needs the bucket or stream of nines.
func (s *There) serverStore(ctx context.Context, p *nodeConn, a account) (*serverStore, error) {
	if known := s.store.Load(); known != nil {
		return known, known.err
	}
	select {
	case s.creating <- struct{}{}: // the stream is not deleted meanwhile
		defer func() { <-s.creating }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	if known := s.store.Load(); known != nil {
		return known, known.err
	}
	if !s.touched {
		return nil, errors.New("the " + s.container() + " does not exist yet")
	}
	s.mu.Lock()
	name := streamFor(s.bucket, s.messages)
	s.mu.Unlock()
	store := &serverStore{start: a}
	store.err = unknownIfDenied(ctx, p.measure(ctx, name, store))
	if store.err == nil || errors.As(store.err, new(*footprint.UnknownQuotaError)) {
		s.store.Store(store)
	}
	return store, store.err
}

func (p *nodeConn) measure(ctx context.Context, name string, store *serverStore) error {
	own, err := p.streamStatus(ctx, name)
	if err != nil {
		return err
	}
	a := store.start
	var reserved int64
	if store.used, reserved, err = p.readUnreserved(ctx, a); err != nil {
		return err
	}
	most := int64(1) << 56 // NATS multiplies it by the replicas
	if a.Limits.MaxStore > 0 {
		most = min(most, (a.Limits.MaxStore-reserved)/a.copies(a.replicas))
	}
	if a.Limits.StoreMaxStreamBytes > 0 {
		most = min(most, a.Limits.StoreMaxStreamBytes)
	}
	most = max(1, most)
	config := own.CachedInfo().Config
	fits := func(size int64) (bool, error) { return p.fitsServer(ctx, config, size) }
	if c := own.CachedInfo().Cluster; c != nil && c.Name != "" && p.isClustered(ctx, config) {
		fits = func(size int64) (bool, error) { return p.fitsCluster(ctx, config, size) }
	}
	switch all, err := fits(most); {
	case err != nil:
		return err
	case all && a.Limits.MaxStore > 0:
		return nil
	case all:
		return unknownStore("NATS has not checked a size against max_file_store")
	}
	store.limit, err = largest(most, fits)
	return err
}

// largest returns the largest size that fits, to within 1%, and at least 1. tooLarge does not fit.
func largest(tooLarge int64, fits func(int64) (bool, error)) (int64, error) {
	size := int64(1)
	for tooLarge-size > 1+size/100 {
		middle := max(size+1, int64(math.Sqrt(float64(size)*float64(tooLarge))))
		switch ok, err := fits(middle); {
		case err != nil:
			return 0, err
		case ok:
			size = middle
		default:
			tooLarge = middle
		}
	}
	return size, nil
}

// readUnreserved returns the bytes of the streams without max_bytes on the server that has the most, and what the other
// streams have reserved from the account. Without the list of streams, it assumes the worst.
func (p *nodeConn) readUnreserved(ctx context.Context, a account) (used, reserved int64, err error) {
	byServer := map[string]int64{"": 0}
	err = p.eachStream(ctx, func(stream *jetstream.StreamInfo) {
		switch c := stream.Config; {
		case c.Storage != jetstream.FileStorage:
		case c.MaxBytes > 0:
			reserved += a.reservedBy(c)
		case stream.Cluster == nil:
			byServer[""] += int64(stream.State.Bytes)
		default:
			byServer[stream.Cluster.Leader] += int64(stream.State.Bytes)
			for _, peer := range stream.Cluster.Replicas {
				byServer[peer.Name] += int64(stream.State.Bytes)
			}
		}
	})
	if isDenied(err) {
		return int64(a.Store), int64(a.ReservedStore) * a.copies(a.replicas), nil
	}
	return slices.Max(slices.Collect(maps.Values(byServer))), reserved, err
}

// fitsServer asks a server without a cluster for a second stream with the subjects of the first.
func (p *nodeConn) fitsServer(ctx context.Context, own jetstream.StreamConfig, size int64) (bool, error) {
	second := jetstream.StreamConfig{Name: own.Name + "_size", Subjects: own.Subjects, Description: description, Replicas: own.Replicas, MaxBytes: size}
	err := p.denials.during(ctx, "STREAM.CREATE.", func(ctx context.Context) error {
		_, err := p.js.CreateStream(ctx, second)
		return err
	})
	if err == nil { // someone has deleted the first
		return false, errors.Join(errors.New("the stream of nines is gone"), p.deleteStream(ctx, second.Name))
	}
	return verdictOnSize(ctx, err, isOverlap(err))
}

// fitsCluster asks to move the stream to servers with a tag that none has. The leader of the JetStream cluster checks
// the size against its own storage, and the other servers are assumed to have as much.
func (p *nodeConn) fitsCluster(ctx context.Context, own jetstream.StreamConfig, size int64) (bool, error) {
	own.Placement, own.MaxBytes = &jetstream.Placement{Tags: []string{own.Name}}, size
	err := p.denials.during(ctx, "STREAM.UPDATE.", func(ctx context.Context) error {
		_, err := p.js.UpdateStream(ctx, own)
		return err
	})
	return verdictOnSize(ctx, err, lacksReplicas(err))
}

// isClustered tells a cluster from a server that only has the name of one, as a leaf node does. That server ignores
// tags, and so accepts this request, which has no size.
func (p *nodeConn) isClustered(ctx context.Context, own jetstream.StreamConfig) bool {
	_, err := p.fitsCluster(ctx, own, own.MaxBytes)
	return !errors.Is(err, errAccepted)
}

var errAccepted = errors.New("NATS has accepted a request that it should refuse")

// verdictOnSize interprets the response to a request that must fail. later means that it failed after the size had passed.
func verdictOnSize(ctx context.Context, err error, later bool) (fits bool, _ error) {
	const noStorage, unavailable = 10047, 503
	refused, ok := errors.AsType[*jetstream.APIError](err)
	switch {
	case err == nil:
		return false, errAccepted
	case later || ok && refused.ErrorCode == noStorage:
		return later, nil
	case ok && refused.Code != unavailable:
		return false, unknownStore(reconnect.Reason(ctx, err))
	}
	return false, err
}

func unknownStore(cause string) error {
	return &footprint.UnknownQuotaError{Cause: cause, Fix: "give the account a JetStream limit, max_file"}
}
