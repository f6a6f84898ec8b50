package kube

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	protocols "k8s.io/apimachinery/pkg/util/remotecommand"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/klog/v2"
	"k8s.io/streaming/pkg/httpstream"
)

// Exec runs a command in a container and returns its output. The command must not wait for the end
// of its input: API servers before 1.30 cannot signal it.
func (c *Client) Exec(ctx context.Context, pod, container string, in []byte, argv ...string) (string, error) {
	p, err := c.start(ctx, pod, container, in != nil, argv)
	if err != nil {
		return "", err
	}
	defer p.Close()
	defer context.AfterFunc(ctx, func() { p.Close() })()
	if in != nil {
		go func() { _, _ = p.Write(in) }() // returns when the command ends; Read reports any error
	}
	out, err := io.ReadAll(p)
	switch {
	case ctx.Err() != nil:
		return "", context.Cause(ctx)
	case err != nil:
		return "", err
	}
	return string(out), nil
}

// Output runs a command in a container, and returns its output as a stream that ends with ctx. The caller closes it.
func (c *Client) Output(ctx context.Context, pod, container string, argv ...string) (io.ReadCloser, error) {
	p, err := c.start(ctx, pod, container, false, argv)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { p.Close() })
	return p, nil
}

// A Process is the standard input and output of a command in a container. Its output must be read,
// because unread output blocks the replies to the connection's keep-alive pings.
type Process struct {
	stdin      *io.PipeWriter
	stdout     *io.PipeReader
	disconnect context.CancelFunc
}

// Start starts a command in a container, where it runs until it exits or the Process is closed.
// If the API server refuses the command, Read and Write return the reason.
func (c *Client) Start(ctx context.Context, pod, container string, argv ...string) (*Process, error) {
	return c.start(ctx, pod, container, true, argv)
}

func (c *Client) start(ctx context.Context, pod, container string, hasInput bool, argv []string) (*Process, error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	executor, err := c.executor(c.url(c.path(Pods, pod, "exec"), url.Values{
		"container": {container}, "command": argv, "stdin": {strconv.FormatBool(hasInput)}, "stdout": {"true"}, "stderr": {"true"},
	}))
	if err != nil {
		return nil, err
	}
	input, stdin := io.Pipe()
	stdout, output := io.Pipe()
	// client-go logs every closed connection as an error. The zero logger discards that.
	ctx, disconnect := context.WithCancel(klog.NewContext(context.WithoutCancel(ctx), klog.Logger{}))
	p := &Process{stdin: stdin, stdout: stdout, disconnect: disconnect}
	stderr := new(bytes.Buffer)
	streams := remotecommand.StreamOptions{Stdout: output, Stderr: stderr}
	if hasInput {
		streams.Stdin = input
	}
	go func() {
		err := executor.StreamWithContext(ctx, streams)
		if err != nil && ctx.Err() == nil { // after a cancellation client-go may still write to stderr
			err = failure(argv[0], err, stderr.String())
		}
		output.CloseWithError(err)
		input.CloseWithError(err)
	}()
	return p, nil
}

// executor uses a WebSocket, or SPDY where the server or a proxy refuses one, as kubectl does.
func (c *Client) executor(at *url.URL) (remotecommand.Executor, error) {
	websocket, err := remotecommand.NewWebSocketExecutorForProtocols(c.config, http.MethodGet, at.String(),
		protocols.StreamProtocolV5Name, protocols.StreamProtocolV4Name)
	if err != nil {
		return nil, err
	}
	spdy, err := remotecommand.NewSPDYExecutor(c.config, http.MethodPost, at)
	if err != nil {
		return nil, err
	}
	return remotecommand.NewFallbackExecutor(websocket, spdy, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	})
}

// failure returns the error for a failed command. It prefers the command's standard error to its exit
// code.
func failure(command string, err error, stderr string) error {
	if text := strings.TrimSpace(stderr); text != "" {
		return errors.New(text)
	}
	return fmt.Errorf("%s: %w", command, err)
}

// Read implements [io.Reader]. It returns [io.EOF] once the command has exited with code 0.
func (p *Process) Read(b []byte) (int, error) { return p.stdout.Read(b) }

// Write implements [io.Writer].
func (p *Process) Write(b []byte) (int, error) { return p.stdin.Write(b) }

// Close closes the connection, which ends the command's input. It may be called again.
func (p *Process) Close() error {
	p.disconnect()
	p.stdout.Close()
	p.stdin.Close()
	return nil
}
