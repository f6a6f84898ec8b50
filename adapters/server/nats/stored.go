package nats

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/messaging"
	"nines/adapters/host"
)

// Stored lists the buckets and streams that any watch or trial has in the account.
func (s *There) Stored(ctx context.Context, at host.Place) (all []footprint.Data, err error) {
	p, err := s.conn(at)
	if err != nil {
		return nil, err
	}
	if err := p.connected(); err != nil {
		return nil, err
	}
	err = p.denials.during(ctx, "API.STREAM.", func(ctx context.Context) error {
		all, err = p.stored(ctx)
		return err
	})
	return all, err
}

func (p *nodeConn) stored(ctx context.Context) (all []footprint.Data, err error) {
	streams := p.js.StreamNames(ctx)
	var names []string
	for name := range streams.Name() {
		names = append(names, name)
	}
	if err := streams.Err(); err != nil {
		return nil, fmt.Errorf("list buckets and streams: %w", err)
	}
	for _, stream := range names {
		name, isBucket := strings.CutPrefix(stream, streamOf(""))
		prefix, ok := footprint.PrefixOf(name)
		if !ok {
			continue
		}
		info, err := infoWithSubjects(ctx, p.js, stream)
		if errors.Is(err, jetstream.ErrStreamNotFound) { // its owner has just deleted it
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("read stream %s: %w", stream, err)
		}
		d := footprint.Data{
			Prefix: prefix, Keys: int(info.State.Msgs), Messages: !isBucket, Version: strconv.FormatUint(info.State.LastSeq, 10),
			Remove: func(ctx context.Context) error { return p.deleteStream(ctx, stream) },
		}
		switch {
		case isBucket && isOwnBucket(name, info):
			d.Name = "bucket " + name
		case !isBucket && isOwnStream(info.Config):
			d.Name = "stream " + name
		default:
			continue
		}
		all = append(all, d)
	}
	return all, nil
}

func infoWithSubjects(ctx context.Context, js jetstream.JetStream, name string) (*jetstream.StreamInfo, error) {
	stream, err := js.Stream(ctx, name)
	if err != nil {
		return nil, err
	}
	return stream.Info(ctx, jetstream.WithSubjectFilter(">"))
}

// isOwnBucket reports whether nines has written all keys of a bucket, or has created it and written none.
func isOwnBucket(bucket string, info *jetstream.StreamInfo) bool {
	var keys []string
	for subject := range info.State.Subjects {
		keys = append(keys, strings.TrimPrefix(subject, "$KV."+bucket+"."))
	}
	return footprint.AreKeys(keys) || keys == nil && info.Config.Description == description
}

// isOwnStream also recognizes the streams of earlier releases, which have no description.
func isOwnStream(c jetstream.StreamConfig) bool {
	if c.Description == description {
		return len(c.Subjects) == 1 && slices.Contains(subjectsFor(c.Name), c.Subjects[0])
	}
	return slices.Equal(c.Subjects, []string{c.Name}) && c.Retention == jetstream.WorkQueuePolicy &&
		c.MaxMsgs == messaging.MaxBacklog && c.MaxBytes == messaging.MaxBacklogBytes
}
