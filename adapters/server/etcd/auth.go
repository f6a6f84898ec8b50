package etcd

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
)

// An authenticator logs in to a node with a password and attaches the resulting token to each request. A
// restarted node does not accept earlier tokens.
//
// The etcd client can do this itself, but it also sends the old token when it requests a new one.
// Servers before 3.4.28 reject that, so the client could never log in again.
type authenticator struct {
	access   Access
	token    atomic.Pointer[string] // "" until the node has required one
	renewing chan struct{}          // a semaphore, held while requesting a token
	renewAt  atomic.Int64           // when to replace a token that will expire, in Unix nanoseconds; otherwise 0

	loginAtVoter func(context.Context) (token string, err error) // may be nil
}

// authenticator returns the authenticator that all clients of a node share. The caller holds s.mu.
func (s *Server) authenticator(at host.Place) *authenticator {
	if s.logins == nil {
		s.logins = make(map[string]*authenticator)
	}
	if p := s.logins[at.Name]; p != nil {
		return p
	}
	p := newAuthenticator(s.Access)
	if s.BypassLearners {
		p.loginAtVoter = func(ctx context.Context) (string, error) { return s.loginAtVoter(ctx, at) }
	}
	s.logins[at.Name] = p
	return p
}

func newAuthenticator(a Access) *authenticator {
	p := &authenticator{access: a, renewing: make(chan struct{}, 1)}
	p.token.Store(new(string))
	return p
}

// intercept is a [grpc.UnaryClientInterceptor]. A request that is rejected because of its token had no
// effect, so it is retried once with a new token.
func (p *authenticator) intercept(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, call grpc.UnaryInvoker, opts ...grpc.CallOption) error {
	login := func(ctx context.Context) (string, error) {
		var got pb.AuthenticateResponse
		err := call(ctx, pb.Auth_Authenticate_FullMethodName, &pb.AuthenticateRequest{Name: p.access.User, Password: p.access.Password}, &got, cc, opts...)
		if rejectedByLearner(err) && p.loginAtVoter != nil {
			return p.loginAtVoter(ctx)
		}
		return got.Token, err
	}
	token := p.token.Load()
	if at := p.renewAt.Load(); at != 0 && at < time.Now().UnixNano() && p.renewAt.CompareAndSwap(at, 0) {
		go func(old *string) { // renew the token in the background, so that no request waits for the login
			ctx, cancel := context.WithTimeout(context.Background(), 10*renewWait)
			defer cancel()
			if _, err := p.renew(ctx, old, login); err != nil {
				p.renewAt.Store(time.Now().Add(renewWait).UnixNano())
			}
		}(token)
	}
	err := call(withToken(ctx, token), method, req, reply, cc, opts...)
	if !isTokenError(err) {
		return err
	}
	refused := time.Now()
	expiry, expires := expiryOf(*token)
	if token, err = p.renew(ctx, token, login); err != nil {
		return err
	}
	if expires && expiry.Before(refused.Add(time.Second)) { // the token had expired, rather than being invalidated by a restart of the node
		reconnect.LoggedIn(ctx, refused)
	}
	return call(withToken(ctx, token), method, req, reply, cc, opts...)
}

func withToken(ctx context.Context, token *string) context.Context {
	if *token == "" {
		return ctx
	}
	return metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, *token)
}

// isTokenError reports whether a request was rejected because of its token.
func isTokenError(err error) bool {
	err = rpctypes.Error(err)
	return errors.Is(err, rpctypes.ErrInvalidAuthToken) || errors.Is(err, rpctypes.ErrAuthOldRevision) || errors.Is(err, rpctypes.ErrUserEmpty)
}

// renewWait is how long a pending token request blocks other ones. Checking a password costs a node 0.1
// s of CPU time, so the sessions must not all log in at once.
const renewWait = time.Second

// renew returns a token that replaces the stale token `old`. It logs in unless another request already
// has.
func (p *authenticator) renew(ctx context.Context, old *string, login func(context.Context) (string, error)) (*string, error) {
	select {
	case p.renewing <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	next := sync.OnceFunc(func() { <-p.renewing })
	defer next()
	if t := p.token.Load(); t != old {
		return t, nil
	}
	defer time.AfterFunc(renewWait, next).Stop()
	t, err := login(ctx)
	if err != nil {
		return nil, err
	}
	p.token.Store(&t)
	p.renewAt.Store(renewalTime(t, time.Now()))
	return &t, nil
}

// renewalTime returns when a third of a JWT's lifetime has passed, in Unix nanoseconds. If it were
// replaced only when it expires, all requests would wait for the login, which looks like an outage. It
// returns 0 for a simple token, whose lifetime every request extends.
func renewalTime(token string, now time.Time) int64 {
	expiry, expires := expiryOf(token)
	if lifetime := expiry.Sub(now); expires && lifetime >= renewWait { // the lifetime can look shorter if the node's clock is behind
		return now.Add(lifetime / 3).UnixNano()
	}
	return 0
}

// expiryOf returns when a token expires, if it is a JWT.
func expiryOf(token string) (time.Time, bool) {
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return time.Time{}, false
	}
	var claims struct{ Exp int64 }
	payload, err := base64.RawURLEncoding.DecodeString(parts[1])
	if err != nil || json.Unmarshal(payload, &claims) != nil {
		return time.Time{}, false
	}
	return time.Unix(claims.Exp, 0), true
}
