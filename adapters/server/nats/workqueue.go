package nats

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go/jetstream"
)

// subjectOf returns the usual subject of a stream, such as nines.ABC for nines_ABC. A permission can grant
// those without any other, because a wildcard stands for a whole token.
func subjectOf(stream string) string { return strings.Replace(stream, "_", ".", 1) }

// subjectsFor returns the subjects of which a stream in an existing cluster gets the first that works. The second
// is for a user who may publish only to single tokens.
func subjectsFor(stream string) []string { return []string{subjectOf(stream), stream} }

// createWorkQueue creates the stream with a subject that the user may publish to, and that no other stream has.
func (s *There) createWorkQueue(ctx context.Context, p *nodeConn, name string) error {
	subjects, err := p.remainingSubjects(ctx, name)
	if err != nil {
		return err
	}
	var refused error
	for _, subject := range subjects {
		err := s.createWithSubject(ctx, p, name, subject)
		if err == nil {
			s.subject.Store(&subject)
		}
		if !isDenied(err) && !isOverlap(err) {
			return err
		}
		refused = cmp.Or(refused, err)
	}
	return refused
}

// remainingSubjects leaves out the subjects that were tried before the stream got its current one. A load agent
// would otherwise change the subject under the clients that use it.
func (p *nodeConn) remainingSubjects(ctx context.Context, name string) (subjects []string, err error) {
	subjects = subjectsFor(name)
	err = p.denials.during(ctx, "STREAM.INFO."+name, func(ctx context.Context) error {
		stream, err := p.js.Stream(ctx, name)
		if err == nil && slices.Equal(stream.CachedInfo().Config.Subjects, subjects[1:]) {
			subjects = subjects[1:]
		}
		return err
	})
	if errors.Is(err, jetstream.ErrStreamNotFound) || isDenied(err) {
		return subjects, nil
	}
	return subjects, err
}

// createWithSubject creates a stream that drops what was acknowledged, and refuses messages when it is full.
func (s *There) createWithSubject(ctx context.Context, p *nodeConn, name, subject string) error {
	err := p.denials.during(ctx, name, func(ctx context.Context) error {
		c, err := createStream(ctx, p.js, jetstream.StreamConfig{
			Name: name, Subjects: []string{subject}, Description: description, Replicas: s.replicas(),
			Retention: jetstream.WorkQueuePolicy, Discard: jetstream.DiscardNew, MaxMsgs: s.size.messages, MaxBytes: s.size.bytes,
		})
		if err == nil {
			s.maxBatch.Store(int64(c.CachedInfo().Config.MaxRequestBatch))
		}
		return err
	})
	if err != nil {
		return err
	}
	return p.checkPublish(ctx, subject)
}

// checkPublish tests the permission with a message that names another stream, so that it is not stored.
func (p *nodeConn) checkPublish(ctx context.Context, subject string) error {
	err := p.denials.during(ctx, strconv.Quote(subject), func(ctx context.Context) error {
		_, err := p.js.Publish(ctx, subject, nil, jetstream.WithExpectStream("nines_none"), jetstream.WithRetryAttempts(0))
		return err
	})
	if errors.As(err, new(*jetstream.APIError)) || errors.Is(err, jetstream.ErrNoStreamResponse) {
		return nil
	}
	return err
}

// isOverlap reports whether NATS has refused a subject that another stream would receive too.
func isOverlap(err error) bool {
	const subjectOverlap = 10065
	refused, ok := errors.AsType[*jetstream.APIError](err)
	return ok && refused.ErrorCode == subjectOverlap
}
