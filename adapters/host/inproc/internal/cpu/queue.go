package cpu

// maxWaiting limits the requests that wait at a node, and also its messages in each direction. More are dropped, as by a
// full socket buffer. Requests have a limit of their own, so that they cannot crowd out the messages.
const maxWaiting = 1 << 18

// A job is a request, or a message to send or receive.
type job struct {
	cost  float64 // CPU time in nanoseconds
	serve func()  // nil for a message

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
	jobs               []job // those from head on are waiting
	head               int
	requests, messages int
}

func (q *queue) len() int { return len(q.jobs) - q.head }

func (q *queue) countOf(j *job) *int {
	if j.serve != nil {
		return &q.requests
	}
	return &q.messages
}

// push adds a job, and reports false if there is no room for it.
func (q *queue) push(j job) bool {
	count := q.countOf(&j)
	if *count == maxWaiting {
		return false
	}
	*count++
	q.jobs = append(q.jobs, j)
	return true
}

// turn returns a turn for up to limit of the first jobs.
func (q *queue) turn(limit int) turn {
	t := turn{of: q, jobs: min(limit, q.len())}
	for i := range t.jobs {
		t.cost += q.jobs[q.head+i].cost
	}
	t.left = t.cost
	return t
}

// take removes the first n jobs, and appends them to a slice.
func (q *queue) take(to []job, n int) []job {
	first := q.jobs[q.head : q.head+n]
	for i := range first {
		*q.countOf(&first[i])--
	}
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
