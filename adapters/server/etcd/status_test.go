package etcd_test

import (
	"context"
	"net"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"nines/adapters/host"
	"nines/adapters/server/etcd"
)

// statusServer is a mock etcd that serves only Status.
type statusServer struct {
	pb.UnimplementedMaintenanceServer
	status *pb.StatusResponse
}

func (t *statusServer) Status(context.Context, *pb.StatusRequest) (*pb.StatusResponse, error) {
	return t.status, nil
}

func twoStatusServers(t *testing.T) (all []*statusServer, places []host.Place) {
	for _, name := range []string{"n1", "n2"} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		node, server := new(statusServer), grpc.NewServer()
		pb.RegisterMaintenanceServer(server, node)
		go func() { _ = server.Serve(l) }()
		t.Cleanup(server.Stop)
		all, places = append(all, node), append(places, host.Place{Name: name, Client: l.Addr().String()})
	}
	return all, places
}

// etcd reports a new leader before the new term. The adapter must not report two leaders in one term,
// which would look like a violation of Raft's safety.
func TestOneLeaderInATerm(t *testing.T) {
	s := etcd.New(etcd.Config{})
	defer s.Close()
	all, places := twoStatusServers(t)
	for i, c := range []struct {
		node         int
		leader, term uint64
		want         string
	}{
		{0, 1, 2, "n1"},
		{1, 1, 2, "n1"},
		{1, 2, 2, ""}, // n1 is isolated
		{1, 2, 3, "n2"},
		{0, 1, 2, "n1"}, // n1 has not noticed that it was deposed
		{0, 2, 2, "n2"},
	} {
		all[c.node].status = &pb.StatusResponse{Header: &pb.ResponseHeader{MemberId: uint64(c.node + 1)}, Leader: c.leader, RaftTerm: c.term}
		got, err := s.Status(t.Context(), places[c.node])
		if err != nil || got.Leader != c.want || got.Term != c.term {
			t.Errorf("step %d: %+v, %v; want %q", i, got, err, c.want)
		}
	}
}

// A leader has one name, whichever members two load balancers lead to.
func TestLeaderBehindBalancers(t *testing.T) {
	s := etcd.New(etcd.Config{})
	defer s.Close()
	all, places := twoStatusServers(t)
	for i, c := range []struct {
		node           int
		member, leader uint64
		want           string
	}{
		{0, 1, 1, "n1"},
		{1, 1, 1, "n1"},
		{1, 1, 3, "member 3"},
		{0, 3, 3, "member 3"},
		{0, 3, 3, "member 3"},
	} {
		all[c.node].status = &pb.StatusResponse{Header: &pb.ResponseHeader{MemberId: c.member}, Leader: c.leader, RaftTerm: c.leader}
		if got, err := s.Status(t.Context(), places[c.node]); err != nil || got.Leader != c.want {
			t.Errorf("step %d: %+v, %v; want %q", i, got, err, c.want)
		}
	}
}
