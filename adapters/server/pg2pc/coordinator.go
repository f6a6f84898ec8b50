package pg2pc

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/rpc"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"nines/adapters/commit"
	"nines/adapters/kv"
	"nines/adapters/server/pgpool"
	"nines/bench"
)

// A Coordinator commits transactions atomically across the servers of all nodes, by textbook two-phase
// commit with presumed abort (Bernstein, Hadzilacos and Goodman 1987, section 7.4). It prepares all
// branches, logs the decision, and then notifies the participants.
//
// All coordinators acquire locks in the same order, so there are no deadlocks, and hold them until the
// participant knows the outcome. Transactions are therefore strictly serializable.
type Coordinator struct {
	self        int
	incarnation string // distinguishes this process's transaction IDs from those before a restart
	all         []*participant
	log         *decisionLog

	mu     sync.Mutex
	seq    int
	active map[string]bool // transactions that this process is still deciding or announcing
}

// Main runs a coordinator if args show that the process was started as one. In that case it returns only
// on failure, with mine set to true.
func Main(args []string, stderr io.Writer) (code int, mine bool) {
	if len(args) != 5 || args[1] != Command {
		return 0, false
	}
	self, err := strconv.Atoi(args[2])
	if err == nil {
		err = coordinate(self, args[3], strings.Split(args[4], ","))
	}
	fmt.Fprintf(stderr, "coordinate: %v\n", err)
	return 1, true
}

func coordinate(self int, address string, servers []string) error {
	log, err := openLog("decisions.log")
	if err != nil {
		return err
	}
	c := &Coordinator{self: self, incarnation: strconv.FormatInt(time.Now().UnixNano(), 36), log: log, active: make(map[string]bool)}
	for _, s := range servers {
		p, err := newParticipant(s)
		if err != nil {
			return fmt.Errorf("server %s: %w", s, err)
		}
		c.all = append(c.all, p)
	}
	for c.all[self].ready(context.Background()) != nil { // the server is still starting
		time.Sleep(20 * time.Millisecond)
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	s := rpc.NewServer()
	if err := s.Register(c); err != nil {
		return err
	}
	for i := range c.all {
		go c.resolve(i)
	}
	s.Accept(l)
	return errors.New("the listener failed")
}

// A Request is the argument of [Coordinator.Do].
type Request struct {
	ID     uint64
	Micros []bench.Micro
	Size   uint32
	Swap   bool // a single compare-and-swap, for which a mismatch is not an abort
}

// An Answer holds what a transaction read, or the reason why it definitely had no effect.
type Answer struct {
	Found    []bench.Found
	Rejected string
	Aborted  bool
}

// txnTimeout is how long a transaction may take to reach its decision before it is aborted. It may be
// waiting for a lock of an in-doubt transaction.
const txnTimeout = 2 * time.Second

// Do executes a transaction. After an error its outcome is unknown.
func (c *Coordinator) Do(r *Request, a *Answer) error {
	ctx, cancel := context.WithTimeout(context.Background(), txnTimeout)
	defer cancel()
	branches, err := c.lock(ctx, r)
	if err != nil {
		*a = Answer{Rejected: err.Error()}
		return nil
	}
	does, err := kv.Execute(func(key uint64) []byte { return branches[commit.Owner(key, len(c.all))].found[key] }, r.Micros, r.Size)
	if err != nil {
		rollbackAll(branches)
		if *a = (Answer{Found: does.Found}); !r.Swap {
			*a = Answer{Rejected: err.Error(), Aborted: true}
		}
		return nil
	}
	a.Found = does.Found
	writes := make(map[int]*branch)
	for _, w := range does.Writes {
		i := commit.Owner(w.Key, len(c.all))
		writes[i] = branches[i]
	}
	// Read-only branches can finish now, because all locks have been acquired. Their replies are their
	// votes: a server that has restarted released its locks too early.
	for i, p := range branches {
		if writes[i] == nil {
			err = errors.Join(err, p.rollback())
		}
	}
	if err != nil && len(branches) > 1 {
		rollbackAll(writes)
		*a = Answer{Rejected: err.Error()}
		return nil
	}
	if len(writes) == 0 {
		return nil
	}
	if len(writes) == 1 {
		for _, p := range writes {
			err = p.write(ctx, does.Writes, "commit")
		}
		if !errors.Is(pgpool.Classify(err), bench.ErrRejected) {
			return err
		}
	} else {
		err = c.twoPhaseCommit(ctx, r.ID, writes, does.Writes)
	}
	if err != nil {
		*a = Answer{Rejected: err.Error()}
	}
	return nil
}

// lock locks all keys, one server at a time.
func (c *Coordinator) lock(ctx context.Context, r *Request) (map[int]*branch, error) {
	keys := make(map[int][]uint64)
	for _, m := range r.Micros {
		if i := commit.Owner(m.Key, len(c.all)); !slices.Contains(keys[i], m.Key) {
			keys[i] = append(keys[i], m.Key)
		}
	}
	branches := make(map[int]*branch)
	for i := range c.all {
		if keys[i] == nil {
			continue
		}
		p, err := c.all[i].lock(ctx, keys[i])
		if err != nil {
			rollbackAll(branches)
			return nil, fmt.Errorf("node %d: %w", i+1, err)
		}
		branches[i] = p
	}
	return branches, nil
}

func rollbackAll(branches map[int]*branch) {
	for _, p := range branches {
		_ = p.rollback() // the branch is aborted in any case
	}
}

// twoPhaseCommit commits a transaction that writes to several servers. After an error the transaction is
// aborted.
func (c *Coordinator) twoPhaseCommit(ctx context.Context, txn uint64, branches map[int]*branch, writes []kv.Write) error {
	id := c.begin(txn)
	errs := make([]error, len(c.all))
	var votes sync.WaitGroup
	for i, p := range branches {
		votes.Go(func() { errs[i] = p.write(ctx, writes, "prepare transaction '"+gid(id, len(p.keys))+"'") })
	}
	votes.Wait()
	err := errors.Join(errs...)
	if err == nil {
		c.log.commit(id) // the commit point
	}
	go func() { // the client need not wait for the second phase
		for i, p := range branches {
			if c.notify(i, gid(id, len(p.keys)), err == nil) != nil {
				break // resolve notifies the remaining participants
			}
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.active, id)
	}()
	return err
}

// begin returns a new transaction ID: the coordinator's index and incarnation, a sequence number, and
// the client's transaction number.
func (c *Coordinator) begin(txn uint64) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seq++
	id := fmt.Sprintf("%d-%s-%d-%d", c.self, c.incarnation, c.seq, txn)
	c.active[id] = true
	return id
}

// gid returns the name under which a branch is prepared. It includes the number of locks that the branch
// holds.
func gid(id string, locks int) string { return fmt.Sprintf("%s/%d", id, locks) }

func (c *Coordinator) notify(i int, name string, commit bool) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	return c.all[i].end(ctx, name, commit)
}

// resolveInterval is how often a coordinator looks for in-doubt branches.
const resolveInterval = 100 * time.Millisecond

// resolve keeps finishing the in-doubt branches that this coordinator left on server i, because it
// crashed or the server did not respond.
func (c *Coordinator) resolve(i int) {
	for ; ; time.Sleep(resolveInterval) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		names, err := c.all[i].prepared(ctx)
		cancel()
		if err != nil {
			continue
		}
		for _, name := range names {
			id, _, _ := strings.Cut(name, "/")
			if !strings.HasPrefix(id, fmt.Sprintf("%d-", c.self)) || c.busy(id) {
				continue
			}
			_ = c.notify(i, name, c.log.committed(id)) // a failed notification is retried in the next round
		}
	}
}

func (c *Coordinator) busy(id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.active[id]
}

// Prepared returns the names of the prepared branches on the node's own server.
func (c *Coordinator) Prepared(_ int, names *[]string) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	*names, err = c.all[c.self].prepared(ctx)
	return err
}
