package kubetarget

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"time"

	authv1 "k8s.io/client-go/pkg/apis/clientauthentication/v1"

	"nines/adapters/host/kube"
)

// A broker serves the user's credentials on a Unix socket in a private directory.
type broker struct {
	listener net.Listener
	cancel   context.CancelFunc
	serving  sync.WaitGroup

	mu      sync.Mutex // held while the user signs in, so that there is one prompt at a time
	source  source
	current *credential
	holders map[int]bool // PIDs of the processes that have received the current credential
}

type request struct{ PID int }

type response struct {
	Credential *credential
	Error      string
}

func listen(socket string, from source) (*broker, error) {
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	b := &broker{listener: listener, cancel: cancel, source: from}
	b.serving.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			b.serving.Go(func() { b.serve(ctx, conn) })
		}
	})
	return b, nil
}

func (b *broker) close() {
	b.cancel()
	b.listener.Close()
	b.serving.Wait()
}

func (b *broker) serve(ctx context.Context, conn net.Conn) {
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	var r request
	if json.NewDecoder(conn).Decode(&r) != nil {
		return
	}
	_ = json.NewEncoder(conn).Encode(b.respond(ctx, r)) // the helper reports a broken connection
}

func (b *broker) respond(ctx context.Context, r request) response {
	b.mu.Lock()
	defer b.mu.Unlock()
	// client-go caches credentials until they expire or are rejected, so a process that asks again needs
	// fresh credentials.
	if b.holders[r.PID] || b.expiresWithin(0) {
		if err := b.refresh(ctx); err != nil {
			fmt.Fprintln(b.source.prompts, "nines:", err) // client-go reports only the helper's exit code
			return response{Error: err.Error()}
		}
	}
	b.holders[r.PID] = true
	return response{Credential: b.current}
}

// signIn obtains credentials now if they would otherwise be needed within validFor.
func (b *broker) signIn(ctx context.Context, validFor time.Duration) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !brokered(b.source.config) || !b.expiresWithin(validFor) {
		return nil
	}
	return b.refresh(ctx)
}

func (b *broker) expiresWithin(d time.Duration) bool {
	return b.current == nil || b.current.ExpirationTimestamp != nil && time.Until(b.current.ExpirationTimestamp.Time) <= d
}

func (b *broker) refresh(ctx context.Context) error {
	fresh, err := b.source.fetch(ctx)
	if err == nil {
		b.current, b.holders = fresh, make(map[int]bool)
	}
	return err
}

// helperCommand is the first argument of nines when it runs as a credential plugin.
const helperCommand = "kubernetes-credential"

// Main runs nines as the credential plugin of the private kubeconfig. If args are not a plugin
// invocation, it does nothing and mine is false.
func Main(args []string, stdout, stderr io.Writer) (code int, mine bool) {
	if len(args) != 5 || args[1] != helperCommand {
		return 0, false
	}
	var out authv1.ExecCredential
	out.APIVersion, out.Kind = credentialVersion, credentialKind
	var err error
	if out.Status, err = obtain(args[2], args[3], args[4], stderr); err == nil {
		err = json.NewEncoder(stdout).Encode(out)
	}
	if err != nil {
		fmt.Fprintln(stderr, "nines:", err)
		return 1, true
	}
	return 0, true
}

// obtain requests credentials from the broker's socket. If nines was killed, its last trial must still
// heal its faults, so the credentials then come from the user's kubeconfig, provided that it still names
// the same server.
func obtain(socket, contextName, server string, stderr io.Writer) (*credential, error) {
	if conn, err := net.Dial("unix", socket); err == nil {
		defer conn.Close()
		var r response
		if json.NewEncoder(conn).Encode(request{os.Getppid()}) == nil && json.NewDecoder(conn).Decode(&r) == nil {
			if r.Error != "" {
				return nil, errors.New(r.Error)
			}
			return r.Credential, nil
		}
	}
	c, err := kube.LoadConfig(kube.Selection{Context: contextName}, os.Getenv)
	if err != nil {
		return nil, err
	}
	now, _, err := describe(c)
	if err != nil {
		return nil, err
	}
	if now.Server != server {
		return nil, fmt.Errorf("context %s no longer names the server %s", contextName, server)
	}
	return source{config: c.REST, prompts: stderr}.fetch(context.Background())
}
