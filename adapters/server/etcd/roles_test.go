package etcd_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/refusal"
	"nines/adapters/host"
	"nines/adapters/server/etcd"
	"nines/bench"
	"nines/testbed/support/nodetest"
)

// A mockMember serves the status, reads, writes and metrics. The member with the ID N leads term N.
type mockMember struct {
	pb.UnimplementedMaintenanceServer
	pb.UnimplementedKVServer
	id                   uint64
	needsRoot, noMetrics bool
	slowMetrics          bool

	learner, broken     atomic.Bool
	term, denials, puts atomic.Uint64
}

func (m *mockMember) header() *pb.ResponseHeader {
	return &pb.ResponseHeader{MemberId: m.id, RaftTerm: m.term.Load()}
}

func (m *mockMember) Status(context.Context, *pb.StatusRequest) (*pb.StatusResponse, error) {
	if m.broken.Load() {
		return nil, rpctypes.ErrGRPCStopped
	}
	if m.needsRoot {
		m.denials.Add(1)
		return nil, rpctypes.ErrGRPCPermissionDenied
	}
	return &pb.StatusResponse{Header: m.header(), IsLearner: m.learner.Load()}, nil
}

func (m *mockMember) Range(_ context.Context, r *pb.RangeRequest) (*pb.RangeResponse, error) {
	if m.learner.Load() && !r.Serializable {
		return nil, rpctypes.ErrGRPCNotSupportedForLearner
	}
	return &pb.RangeResponse{Header: m.header()}, nil
}

func (m *mockMember) Put(context.Context, *pb.PutRequest) (*pb.PutResponse, error) {
	if m.broken.Load() {
		return nil, rpctypes.ErrGRPCTimeout
	}
	if m.learner.Load() {
		return nil, rpctypes.ErrGRPCNotSupportedForLearner
	}
	m.puts.Add(1)
	return &pb.PutResponse{Header: m.header()}, nil
}

func (m *mockMember) serve(t *testing.T) host.Place {
	rpc := grpc.NewServer()
	pb.RegisterMaintenanceServer(rpc, m)
	pb.RegisterKVServer(rpc, m)
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/metrics" || m.noMetrics {
			rpc.ServeHTTP(w, r)
			return
		}
		if m.slowMetrics {
			<-r.Context().Done()
		}
		fmt.Fprintf(w, "etcd_mvcc_db_total_size_in_bytes 2e+04\netcd_server_quota_backend_bytes 1e+06\netcd_server_has_leader 1\netcd_server_id{server_id=\"%x\"} 1\n", m.id)
		if m.term.Load() == m.id {
			fmt.Fprintln(w, "etcd_server_is_leader 1")
		}
	}))
	s.Config.Protocols = new(http.Protocols)
	s.Config.Protocols.SetHTTP1(true)
	s.Config.Protocols.SetUnencryptedHTTP2(true)
	s.Start()
	t.Cleanup(s.Close)
	return host.Place{Name: fmt.Sprint("n", m.id), Client: s.Listener.Addr().String()}
}

func TestLeaderWithoutTheRoleRoot(t *testing.T) {
	s := etcd.New(etcd.Config{})
	defer s.Close()
	members := []*mockMember{{id: 1, needsRoot: true}, {id: 2, needsRoot: true}}
	places := []host.Place{members[0].serve(t), members[1].serve(t)}
	for leader := range members {
		term := members[leader].id
		for _, i := range []int{leader, 1 - leader} {
			members[i].term.Store(term)
			if got, err := s.Status(t.Context(), places[i]); err != nil || got.Leader != places[leader].Name || got.Term != term {
				t.Errorf("%s in term %d: %+v, %v", places[i].Name, term, got, err)
			}
		}
	}
	if u, err := s.Meter(places[0])(t.Context()); err != nil || u.Used != 20_000 || u.Limit != 1e6 {
		t.Errorf("usage %+v, %v", u, err)
	}
	if n := members[0].denials.Load(); n != 1 {
		t.Errorf("%d denied requests, want 1", n)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
	defer cancel()
	slow := &mockMember{id: 4, needsRoot: true, slowMetrics: true}
	if got, err := s.Status(ctx, slow.serve(t)); err != nil || !got.Up {
		t.Errorf("with slow metrics: %+v, %v", got, err)
	}
	hidden := &mockMember{id: 3, needsRoot: true, noMetrics: true}
	if _, err := s.Status(t.Context(), hidden.serve(t)); !refusal.LacksPrivilege(err) || !strings.Contains(err.Error(), "role root") {
		t.Errorf("without metrics: %v", err)
	}
}

func TestLearnerIsBypassed(t *testing.T) {
	s := etcd.New(etcd.Config{})
	s.BypassLearners = true
	defer s.Close()
	learner, voter, other := &mockMember{id: 1}, &mockMember{id: 2}, &mockMember{id: 3}
	learner.learner.Store(true)
	home := learner.serve(t)
	write := func(when string, at host.Place, want bench.Outcome) {
		t.Helper()
		_, _ = s.Status(t.Context(), at) // it fails if the member is broken
		c, err := s.Dial(t.Context(), at, "nines/x/", 0)
		if err == nil {
			_, err = c.Do(t.Context(), &bench.Op{Kind: bench.Write, Arg: 1, Size: bench.MinValueSize})
		}
		if bench.OutcomeOf(err) != want {
			t.Fatalf("%s: %v, want %v", when, err, want)
		}
	}
	write("without a voter", home, bench.Rejected)
	write("at a voter", other.serve(t), bench.OK)
	write("at a voter", voter.serve(t), bench.OK)
	write("at the learner", home, bench.OK)
	conn, err := s.NewConn(t.Context(), home, "nines/x/")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := conn.Probe(t.Context()); err != nil {
		t.Errorf("a new connection: %v", err)
	}
	learner.broken.Store(true)
	write("while the learner is down", home, bench.Unknown)
	learner.broken.Store(false)
	voter.broken.Store(true)
	write("if the voter may have applied it", home, bench.Unknown)
	learner.learner.Store(false)
	write("after the promotion", home, bench.OK)
	if got, want := fmt.Sprint(learner.puts.Load(), voter.puts.Load(), other.puts.Load()), "1 2 1"; got != want {
		t.Errorf("writes by member: %s, want %s", got, want)
	}
}

func TestQuotaWithoutMetrics(t *testing.T) {
	s := etcd.New(etcd.Config{})
	defer s.Close()
	for want, m := range map[string]*mockMember{"role root": {id: 1, needsRoot: true, noMetrics: true}, "/metrics": {id: 2, noMetrics: true}} {
		_, err := s.Meter(m.serve(t))(t.Context())
		if unknown, ok := errors.AsType[*footprint.UnknownQuotaError](err); !ok || !strings.Contains(unknown.Fix, want) {
			t.Errorf("got %v, want an unknown quota and the advice %q", err, want)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if _, err := s.Meter(host.Place{Name: "down", Client: nodetest.Free(t)})(ctx); err == nil || footprint.Stopped(err) {
		t.Errorf("a node that is down: %v", err)
	}
}
