package mongosharded

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server/wire/database"
	"nines/bench"
	"nines/chaos"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// A fakeMember responds to the commands of the status polls and of the failpoint.
type fakeMember struct {
	database.Pool

	mu       sync.Mutex
	primary  bool
	term     int
	down     bool
	on       bool
	entered  int
	prepared bool
}

func (*fakeMember) Close() {}

func (f *fakeMember) change(do func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	do()
}

func (f *fakeMember) Query(_ context.Context, query string) (string, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	has := func(text string) bool { return strings.Contains(query, text) }
	switch {
	case f.down:
		return "", errors.New("no response")
	case has("hello"):
		return fmt.Sprintf(`{"isWritablePrimary": %v, "lastWrite": {"opTime": {"t": %d}}}`, f.primary, f.term), nil
	case has("configureFailPoint"):
		f.on = has("alwaysOn")
		return fmt.Sprintf(`{"count": %d}`, f.entered), nil
	case has("getParameter"):
		return fmt.Sprintf(`{"failpoint.hangBeforeWritingDecision": {"timesEntered": %d}}`, f.entered), nil
	case has("prevOpTime"):
		return `{"cursor": {"firstBatch": [{"o": {"commitTransaction": 1}}]}}`, nil
	case has("oplog.rs"):
		return `{"cursor": {"firstBatch": [{"writes": 2}]}}`, nil
	case f.prepared:
		return `{"cursor": {"firstBatch": [{"_id": {"id": 1}, "txnNum": 1}]}}`, nil
	}
	return "{}", nil
}

// A fakeCluster is a server whose members are fakes. The first member of each shard is its primary.
type fakeCluster struct {
	*Server
	fakes  []*fakeMember
	events []bench.Event
}

func newFakeCluster(t *testing.T) *fakeCluster {
	t.Helper()
	s, err := New(Config{WriteConcern: "majority", ReadConcern: "local"})
	site, siteErr := endpoints.Parse("a:1,b:1,c:1,d:1,e:1,f:1,g:1")
	if err := errors.Join(err, siteErr); err != nil {
		t.Fatal(err)
	}
	c := &fakeCluster{Server: s}
	byAddress := make(map[string]*fakeMember)
	for i, at := range site.Places() {
		c.fakes = append(c.fakes, &fakeMember{primary: i%shardSize == 0, term: 1, entered: 5})
		byAddress[at.Client] = c.fakes[i]
	}
	s.connect = func(address string, _ database.DialFunc) database.Pool { return byAddress[address] }
	w := &host.World{Nodes: site.Names(), Site: site, Txns: true}
	w.Timing.Heartbeat = pollInterval
	w.Events = func(_ time.Time, e bench.Event) { c.events = append(c.events, e) }
	if err := s.Attach(w); err != nil {
		t.Fatal(err)
	}
	s.formed.Store(true)
	c.poll(t, 1)
	return c
}

// poll requests the status of all members some number of times, and returns the transactions in doubt at the last.
func (c *fakeCluster) poll(t *testing.T, times int) (inDoubt int) {
	for range times {
		inDoubt = 0
		for _, m := range c.members {
			status, _ := c.Status(t.Context(), m.Place)
			inDoubt += status.InDoubt
		}
		time.Sleep(pollInterval)
	}
	return inDoubt
}

// wantOn checks on which members the failpoint is on.
func (c *fakeCluster) wantOn(t *testing.T, when string, want ...int) {
	t.Helper()
	synctest.Wait()
	var got []int
	for i, f := range c.fakes {
		f.change(func() {
			if f.on {
				got = append(got, i)
			}
		})
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s, the failpoint is on at %v, want %v", when, got, want)
	}
}

func TestFailpointHoldsOneCoordinator(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFakeCluster(t)
		coordinator := c.fakes[3]
		points := make(chan chaos.Point)
		disarm, err := c.AtPoint(Voted, func(p chaos.Point) { points <- p })
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		c.wantOn(t, "before the hit", 0, 3)
		coordinator.change(func() { coordinator.entered++ })
		time.Sleep(2 * hitInterval)
		c.wantOn(t, "during the strike", 3)

		coordinator.change(func() { coordinator.down = true }) // as by pause(coordinator)
		if p := <-points; p.Coordinator != "n4" || !slices.Equal(p.Participants, []string{"n1", "n4"}) {
			t.Errorf("the point is %+v", p)
		}
		disarm()
		coordinator.change(func() { coordinator.down = false })
		c.poll(t, 1)
		c.wantOn(t, "after the coordinator has resumed")
	})
}

func TestFailpointThatNobodyReaches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newFakeCluster(t)
		for range 2 {
			disarm, err := c.AtPoint(Voted, func(p chaos.Point) { t.Errorf("struck at %v", p) })
			if err != nil {
				t.Fatal(err)
			}
			c.poll(t, 3)
			c.wantOn(t, "while it is armed", 0, 3)
			disarm()
			c.wantOn(t, "after disarming")
		}
	})
}

// A doubt lasts through a failover of its shard only if the new primary has the transaction too.
func TestTimeInDoubt(t *testing.T) {
	for inherited, want := range map[bool]time.Duration{true: 35 * pollInterval, false: 10 * pollInterval} {
		synctest.Test(t, func(t *testing.T) {
			c := newFakeCluster(t)
			old, successor := c.fakes[0], c.fakes[1]
			old.prepared = true
			c.poll(t, 10)
			old.down = true
			if c.poll(t, 20) == 0 {
				t.Error("a shard without a primary is not in doubt")
			}
			successor.primary = true
			successor.term = 2
			successor.prepared = inherited
			c.poll(t, 5)
			successor.prepared = false
			old.down = false // it has not noticed its successor
			c.poll(t, 5)
			if len(c.events) != 1 || c.events[0].Took != want || c.events[0].Locks != 2 || c.events[0].Detail != "committed" {
				t.Errorf("the events are %+v, want one commit after %v with 2 locks", c.events, want)
			}
		})
	}
}
