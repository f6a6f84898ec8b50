package pg2pcclient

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
	"nines/adapters/server/pg2pc"
	"nines/bench"
)

// A Coordinator has transactions over the servers of all nodes end everywhere alike, by two-phase
// commit as textbooks have it (Bernstein, Hadzilacos and Goodman 1987, section 7.4): all parts are
// prepared, the decision is logged, then the parts are told. Aborts are presumed.
//
// Locks are taken in one order by all, so that nobody waits in a circle, and held until the fate is
// known there: transactions are strictly serializable.
type Coordinator struct {
	self int
	life string // tells the names of this start from those of others
	all  []*participant
	log  *decisions

	mu     sync.Mutex
	seq    int
	active map[string]bool // transactions that this start is about to decide, or to tell of
}

// Main coordinates on a node if the arguments of this process say so. It ends with the process.
func Main(args []string, stderr io.Writer) (code int, mine bool) {
	if len(args) != 5 || args[1] != pg2pc.Command {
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
	log, err := open("decisions.log")
	if err != nil {
		return err
	}
	c := &Coordinator{self: self, life: strconv.FormatInt(time.Now().UnixNano(), 36), log: log, active: make(map[string]bool)}
	for _, s := range servers {
		p, err := newParticipant(s)
		if err != nil {
			return fmt.Errorf("server %s: %w", s, err)
		}
		c.all = append(c.all, p)
	}
	for c.all[self].ready(context.Background()) != nil { // it is starting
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
	return errors.New("nobody can connect any more")
}

// A Request is an operation.
type Request struct {
	ID     uint64
	Micros []bench.Micro
	Size   uint32
	Swap   bool // a compare-and-swap alone, which may find something else
}

// An Answer says what it found, or why it certainly had no effect.
type Answer struct {
	Found    []bench.Found
	Rejected string
	Aborted  bool
}

// patience is how long a transaction may take up to its decision. Then it is aborted: it may wait for
// a lock that another one holds in doubt.
const patience = 2 * time.Second

// Do has a transaction done. An error leaves its outcome unknown.
func (c *Coordinator) Do(r *Request, a *Answer) error {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	parts, err := c.lock(ctx, r)
	if err != nil {
		*a = Answer{Rejected: err.Error()}
		return nil
	}
	does, err := kv.Execute(func(key uint64) []byte { return parts[commit.Owner(key, len(c.all))].found[key] }, r.Micros, r.Size)
	if err != nil {
		undo(parts)
		if *a = (Answer{Found: does.Found}); !r.Swap {
			*a = Answer{Rejected: err.Error(), Aborted: true}
		}
		return nil
	}
	a.Found = does.Found
	writes := make(map[int]*part)
	for _, w := range does.Writes {
		i := commit.Owner(w.Key, len(c.all))
		writes[i] = parts[i]
	}
	for i, p := range parts {
		if writes[i] == nil { // who only reads has nothing to decide: all locks are held by now
			p.undo()
		}
	}
	if len(writes) <= 1 {
		for _, p := range writes {
			return p.write(ctx, does.Writes, "commit")
		}
		return nil
	}
	if err := c.agree(ctx, r.ID, writes, does.Writes); err != nil {
		*a = Answer{Rejected: err.Error()}
	}
	return nil
}

// lock locks all keys, at one server after the other.
func (c *Coordinator) lock(ctx context.Context, r *Request) (map[int]*part, error) {
	keys := make(map[int][]uint64)
	for _, m := range r.Micros {
		if i := commit.Owner(m.Key, len(c.all)); !slices.Contains(keys[i], m.Key) {
			keys[i] = append(keys[i], m.Key)
		}
	}
	parts := make(map[int]*part)
	for i := range c.all {
		if keys[i] == nil {
			continue
		}
		p, err := c.all[i].lock(ctx, keys[i])
		if err != nil {
			undo(parts)
			return nil, fmt.Errorf("node %d: %w", i+1, err)
		}
		parts[i] = p
	}
	return parts, nil
}

func undo(parts map[int]*part) {
	for _, p := range parts {
		p.undo()
	}
}

// agree commits a transaction of several servers. After an error it is aborted.
func (c *Coordinator) agree(ctx context.Context, txn uint64, parts map[int]*part, writes []kv.Write) error {
	id := c.begin(txn)
	errs := make([]error, len(c.all))
	var votes sync.WaitGroup
	for i, p := range parts {
		votes.Go(func() { errs[i] = p.write(ctx, writes, "prepare transaction '"+nameOf(id, len(p.keys))+"'") })
	}
	votes.Wait()
	err := errors.Join(errs...)
	if err == nil {
		c.log.commit(id) // which is the decision
	}
	go func() { // nobody has to wait for it
		for i, p := range parts {
			if c.tell(i, nameOf(id, len(p.keys)), err == nil) != nil {
				break // the others are told by who looks for them
			}
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.active, id)
	}()
	return err
}

// begin names a transaction: coordinator, start, number, and that of the client.
func (c *Coordinator) begin(txn uint64) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seq++
	id := fmt.Sprintf("%d-%s-%d-%d", c.self, c.life, c.seq, txn)
	c.active[id] = true
	return id
}

// nameOf is what a part is called, which holds so many locks.
func nameOf(id string, locks int) string { return fmt.Sprintf("%s/%d", id, locks) }

func (c *Coordinator) tell(i int, name string, commit bool) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	return c.all[i].end(ctx, name, commit)
}

// again is how often a coordinator looks for parts that nobody has told their fate.
const again = 100 * time.Millisecond

// resolve ends the parts at a server that this coordinator had prepared there, and has lost sight
// of: it had crashed, or the server did not answer.
func (c *Coordinator) resolve(i int) {
	for ; ; time.Sleep(again) {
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
			_ = c.tell(i, name, c.log.committed(id)) // or the next time
		}
	}
}

func (c *Coordinator) busy(id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.active[id]
}

// Prepared are the parts at the node's own server that wait for their fate.
func (c *Coordinator) Prepared(_ int, names *[]string) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	*names, err = c.all[c.self].prepared(ctx)
	return err
}
