package bench

import "time"

// A backlog is a FIFO queue of the operations that wait for room in a node's send window. It is a list of
// blocks, so that growing to millions of operations copies none of them.
type backlog struct {
	head, tail *backlogBlock
	spare      *backlogBlock
}

type backlogBlock struct {
	ops        [256]queuedOp
	start, end int
	next       *backlogBlock
}

type queuedOp struct {
	op         Op
	due, since time.Duration
}

func (b *backlog) push(q queuedOp) {
	if b.head == nil {
		b.head = b.newBlock()
		b.tail = b.head
	} else if b.tail.end == len(b.tail.ops) {
		b.tail.next = b.newBlock()
		b.tail = b.tail.next
	}
	b.tail.ops[b.tail.end] = q
	b.tail.end++
}

func (b *backlog) newBlock() *backlogBlock {
	block := b.spare
	if block == nil {
		return new(backlogBlock)
	}
	b.spare = block.next
	block.start = 0
	block.end = 0
	block.next = nil
	return block
}

func (b *backlog) empty() bool { return b.head == nil }

// first returns the oldest operation of a backlog that is not empty.
func (b *backlog) first() *queuedOp { return &b.head.ops[b.head.start] }

// pop removes and returns the oldest operation of a backlog that is not empty.
func (b *backlog) pop() queuedOp {
	q := *b.first()
	block := b.head
	block.start++
	if block.start == block.end {
		b.head = block.next
		block.next = b.spare
		b.spare = block
	}
	return q
}
