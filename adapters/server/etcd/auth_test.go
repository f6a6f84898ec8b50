package etcd

import (
	"context"
	"encoding/base64"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
)

// A JWT is replaced before it expires, so that only the first request waits for a login.
func TestTokenIsRenewedAhead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const lifetime, loginTime = 3 * time.Second, 300 * time.Millisecond
		node := func(ctx context.Context, _ string, _, reply any, _ *grpc.ClientConn, _ ...grpc.CallOption) error {
			if login, ok := reply.(*pb.AuthenticateResponse); ok {
				time.Sleep(loginTime)
				login.Token = "e30." + base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"exp":%d}`, time.Now().Add(lifetime).Unix())) + "."
				return nil
			}
			sent, _ := metadata.FromOutgoingContext(ctx)
			for _, token := range sent.Get(rpctypes.TokenFieldNameGRPC) {
				if expiry, _ := expiryOf(token); time.Now().Before(expiry) {
					return nil
				}
			}
			return rpctypes.ErrGRPCInvalidAuthToken
		}
		a := newAuthenticator(Access{User: "root"})
		for i := range 2000 {
			began := time.Now()
			if err := a.intercept(t.Context(), "get", nil, nil, nil, node); err != nil || i > 0 && time.Since(began) > 0 {
				t.Fatalf("request %d took %v: %v", i, time.Since(began), err)
			}
			time.Sleep(10 * time.Millisecond)
		}
		time.Sleep(loginTime)
	})
}
