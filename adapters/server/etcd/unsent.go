package etcd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
	"nines/bench"
)

// A delivery records whether, and where, a request has been given to a connection. The error of a call cannot tell: clientv3
// replaces it after a timeout, and a failed attempt to connect can have any text.
type delivery struct {
	peer  net.Addr  // of the last connection that got it, or nil
	outer *delivery // that of the operation to which this request belongs, or nil
}

type deliveryKey struct{}

// trackDelivery returns the context for calls that are made one after another. Their client must have the interceptor
// [failFast] or [recordDelivery], or else every call would count as never sent.
func trackDelivery(ctx context.Context) (context.Context, *delivery) {
	d := new(delivery)
	d.outer, _ = ctx.Value(deliveryKey{}).(*delivery)
	return context.WithValue(ctx, deliveryKey{}, d), d
}

// rejectIfUnsent marks the error of a request that was never sent.
func (d *delivery) rejectIfUnsent(err error) error {
	if err == nil || d.peer != nil || errors.Is(err, bench.ErrRejected) {
		return err
	}
	return fmt.Errorf("%w: %w", err, bench.ErrRejected)
}

// node returns the name of the node that got the request last, or "" if there is none, or a tunnel hides it.
func (d *delivery) node(all []host.Place) string {
	for _, p := range all {
		if d.peer != nil && d.peer.String() == p.ClientAt(ClientPort) {
			return p.Name
		}
	}
	return ""
}

// invoke makes a call, and reports whether it had a connection. gRPC names the peer only then.
func invoke(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, call grpc.UnaryInvoker, opts ...grpc.CallOption) (sent bool, err error) {
	var reached peer.Peer
	err = call(ctx, method, req, reply, cc, append(slices.Clip(opts), grpc.Peer(&reached))...)
	sent = reached.Addr != nil
	_, isLogin := req.(*etcdserverpb.AuthenticateRequest)
	for d, _ := ctx.Value(deliveryKey{}).(*delivery); d != nil && sent && !isLogin; d = d.outer {
		d.peer = reached.Addr
	}
	return sent, err
}

// recordDelivery is the interceptor of a client that otherwise keeps the library's defaults.
func recordDelivery(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, call grpc.UnaryInvoker, opts ...grpc.CallOption) error {
	_, err := invoke(ctx, method, req, reply, cc, call, opts...)
	return err
}

// failFast makes a call fail immediately while there is no connection. By default the library waits for
// one, which suits a client that knows other nodes but not a session that is pinned to one.
func failFast(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, call grpc.UnaryInvoker, opts ...grpc.CallOption) error {
	sent, err := invoke(ctx, method, req, reply, cc, call, append(slices.Clip(opts), grpc.WaitForReady(false))...)
	if !sent && status.Code(err) == codes.Unavailable {
		return reconnect.Mark(err, reconnect.ErrBackingOff)
	}
	return err
}
