package driver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"nines/adapters/existing/messaging"
	"nines/adapters/server/internal/jsonlines"
	"nines/bench"
	"nines/internal/humanize"
)

// A brokerSession sends the requests publish, receive, ack and count.
type brokerSession struct {
	*jsonlines.Session
	client *Client
	driver *process
	queue  string
}

// A receipt is the result of a receive and its ack.
type receipt struct {
	id  uint64
	err error
}

func (c *Client) brokerSession(p *process, keys string, id uint64) *brokerSession {
	return &brokerSession{p.session(keys, id), c, p, messaging.QueueName(keys)}
}

// Do implements [bench.Client]. A Read tests the connection with a message that no consumer records.
func (s *brokerSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	id := op.Arg
	switch op.Kind {
	case bench.Receive:
		return s.receive(ctx)
	case bench.Read:
		id = bench.UntrackedValue
	}
	s.client.published.Store(true)
	_, err := s.Send(ctx, "publish", s.AppendValue(append(s.queueField(), `,"value":`...), id, op.Size))
	return bench.Reply{}, err
}

func (s *brokerSession) queueField() []byte { return fmt.Appendf(nil, `,"queue":%q`, s.queue) }

// receive never abandons a request, because the driver would hold its message without an ack. The next call
// gets the result instead.
func (s *brokerSession) receive(ctx context.Context) (bench.Reply, error) {
	c, p := s.client, s.driver
	c.mu.Lock()
	if !p.receiving && c.ctx.Err() == nil {
		p.receiving = true
		c.monitors.Go(func() {
			id, err := s.receiveAndAck(c.ctx)
			p.receipts <- receipt{id, err}
		})
	}
	c.mu.Unlock()
	select {
	case r := <-p.receipts:
		c.mu.Lock()
		defer c.mu.Unlock()
		p.receiving = false
		return bench.Reply{Value: r.id}, r.err
	case <-ctx.Done():
		return bench.Reply{}, context.Cause(ctx)
	}
}

func (s *brokerSession) receiveAndAck(ctx context.Context) (uint64, error) {
	r, err := s.Send(ctx, "receive", fmt.Appendf(s.queueField(), `,"timeout_ms":%d`, messaging.Poll.Milliseconds()))
	if err != nil || r.Value == nil || string(r.Value) == "null" {
		return bench.IdleValue, err
	}
	id, invalid := s.ParseValue(r.Value)
	if invalid != nil || id == bench.IdleValue {
		id = bench.CorruptValue
	}
	if r.Receipt == nil {
		r.Receipt = json.RawMessage("null")
	}
	if _, err := s.Send(ctx, "ack", append(append(s.queueField(), `,"receipt":`...), r.Receipt...)); errors.Is(err, bench.ErrFatal) {
		return 0, err
	}
	return id, nil // after a failed ack, the broker may deliver the message again
}

// Held implements [messaging.Holder] with the optional request count.
func (s *brokerSession) Held(ctx context.Context) (string, error) {
	if !slices.Contains(s.driver.supports, "count") {
		return "", errors.ErrUnsupported
	}
	r, err := s.Send(ctx, "count", s.queueField())
	if err != nil {
		return "", err
	}
	n, err := strconv.ParseUint(string(r.Value), 10, 31)
	if err != nil {
		return "", s.Fail(fmt.Errorf("responded with a count_ok whose value is %s: want the number of messages", jsonlines.Excerpt(r.Value)))
	}
	if n == 0 {
		return "", nil
	}
	return humanize.Count(int(n), "message") + " to deliver", nil
}
