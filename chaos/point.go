package chaos

import (
	"cmp"
	"context"
	"fmt"
	"time"
)

// A Point is a failpoint in a protocol, with the state of the node that reached it.
type Point struct {
	Name         string
	Node         string   // the node that reached it
	Coordinator  string   // the transaction's coordinator, or the leader; "" if there is none
	Participants []string // the transaction's participants
	Txn          uint64   // the transaction's id, or the term of an election
}

// A Pointer is a cluster that supports failpoints.
type Pointer interface {
	// Points returns the names of the system's failpoints.
	Points() []string
	// AtPoint calls strike once, the next time that a node reaches the failpoint. The node is held there
	// until strike returns or the node is stopped, which strike may do. After disarm returns, strike is
	// not running and will not be called. Calling disarm again does nothing.
	AtPoint(point string, strike func(Point)) (disarm func(), err error)
}

// A PointWord documents a failpoint.
type PointWord struct {
	Name  string
	Means string
}

// PointWords lists the failpoints of all protocols. Each system declares the ones that it has.
func PointWords() []PointWord {
	return []PointWord{
		{"prepared", "A participant has fsynced its prepare record and has not sent its vote"},
		{"voted", "The coordinator has all votes and has not decided"},
		{"precommitted", "A participant knows that all voted to commit and has not acknowledged it"},
		{"decided", "The decision is fsynced and no participant has been told"},
		{"elected", "A new leader has not yet proposed anything"},
		{"promised", "An acceptor has fsynced its promise and has not sent it"},
	}
}

func pointNames() []string {
	var names []string
	for _, w := range PointWords() {
		names = append(names, w.Name)
	}
	return names
}

// failpointKind is the entry for at(…) in the table of faults.
var failpointKind = kind{
	Name: "at", Needs: CanPoint, Usage: []string{"at(P, F)"}, Example: "at(prepared, kill(coordinator))",
	Does: "Inject faults at a failpoint in the protocol. The next node to reach P is held there while F is injected. The step's `for` " +
		"sets how long F lasts, and also how long to wait for a node to reach P",
	Params: []Param{
		{"P", "failpoint", "one that the system supports"},
		{"F", "faults to inject", "one fault, or several joined by +; no sequence, one-of, each-of or nested at"},
	},
	group:  "Failpoints",
	search: Search{Role: RoleModifier},
}

// A pointFault is a fault that is injected at a failpoint.
type pointFault struct {
	point string
	inner Fault // a *fault or together
}

// PointOf returns the name of the fault's failpoint, or "" if it has none.
func PointOf(f Fault) string {
	if f, ok := f.(*pointFault); ok {
		return f.point
	}
	return ""
}

func (f *pointFault) String() string {
	return fmt.Sprintf("%s(%s, %s)", failpointKind.Name, f.point, f.inner)
}

func (f *pointFault) Needs() Caps { return CanPoint | f.inner.Needs() }

// Inject waits up to t.wait for a node to reach the failpoint.
func (f *pointFault) Inject(ctx context.Context, t Target) (Injected, error) {
	if err := requireCaps(t.Cluster, f.Needs()); err != nil {
		return nil, err
	}
	var (
		in     Injected
		err    error
		at     Point
		struck = make(chan struct{})
	)
	disarm, armErr := t.Cluster.(Pointer).AtPoint(f.point, func(p Point) {
		defer close(struck)
		at, t.at = p, &p
		in, err = f.inner.Inject(ctx, t)
	})
	if armErr != nil {
		return nil, fmt.Errorf("wait for %s: %w", f.point, armErr)
	}
	if t.armed != nil {
		t.armed()
	}
	timeout := time.NewTimer(cmp.Or(t.wait, defaultPointWait))
	defer timeout.Stop()
	select {
	case <-struck:
	case <-timeout.C:
	case <-ctx.Done():
	}
	disarm()
	select {
	case <-struck: // the failpoint was reached, possibly just before disarm
	default:
		if ctx.Err() != nil {
			return nil, fmt.Errorf("waiting for %s: %w", f.point, context.Cause(ctx))
		}
		return nil, fmt.Errorf("no node reached %s within %v", f.point, cmp.Or(t.wait, defaultPointWait))
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", at, err)
	}
	return &injectedAtPoint{in, at}, nil
}

const defaultPointWait = 5 * time.Second

// String returns text such as "prepared of 17 on n2".
func (p Point) String() string { return fmt.Sprintf("%s of %d on %s", p.Name, p.Txn, p.Node) }

// injectedAtPoint is a fault that was injected at a failpoint.
type injectedAtPoint struct {
	Injected
	at Point
}

// Evidence returns text such as "at prepared of 17 on n2: n1 was down 4.00 s, then restarted".
func (s *injectedAtPoint) Evidence() string {
	e := s.Injected.Evidence()
	if e == "" {
		return ""
	}
	return fmt.Sprintf("at %s: %s", s.at, e)
}
