package cpu

import "nines/results"

// maxWaiting limits the jobs in one queue. More are dropped, as by a full socket buffer.
const maxWaiting = 1 << 18

// A job is a client's request or its response, or a message to send or receive.
type job struct {
	free  bool
	serve func() // for a client of this node; otherwise nil

	pass    func(peer string, payload any, size int) // sends or handles the message
	peer    string
	payload any
	size    int
}

func (j *job) run() {
	if j.serve != nil {
		j.serve()
		return
	}
	j.pass(j.peer, j.payload, j.size)
}

// A queue is a FIFO queue of jobs.
type queue struct {
	jobs []job // those from head on are waiting
	head int
}

func (q *queue) len() int { return len(q.jobs) - q.head }

// push adds a job, and reports false if there is no room for it.
func (q *queue) push(j job) bool {
	if q.len() == maxWaiting {
		return false
	}
	q.jobs = append(q.jobs, j)
	return true
}

// count adds the first n jobs to some work.
func (q *queue) count(work *results.CPUWork, n int) {
	for i := range n {
		j := &q.jobs[q.head+i]
		switch {
		case j.free:
			continue
		case j.serve != nil:
			work.Requests++
		default:
			work.Messages++
		}
		work.Bytes += j.size
	}
}

// take removes the first n jobs, and appends them to a slice.
func (q *queue) take(to []job, n int) []job {
	first := q.jobs[q.head : q.head+n]
	to = append(to, first...)
	clear(first)
	q.head += n
	if q.head >= q.len() { // moving the rest costs no more than it took to remove those before it
		left := copy(q.jobs, q.jobs[q.head:])
		clear(q.jobs[left:])
		q.jobs, q.head = q.jobs[:left], 0
	}
	return to
}
