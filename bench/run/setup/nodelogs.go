package setup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"sync"

	"nines/internal/redact"
	"nines/results"
)

// Logs are the log files of the nodes. A node that joins later gets its file on first use.
type Logs struct {
	dir     string
	secrets *redact.Secrets

	writing sync.RWMutex // shared by the records that are being masked and written; exclusive while files are rewritten

	mu      sync.Mutex
	files   []*os.File
	buffers map[string]*bytes.Buffer // if not nil, the logs are kept here instead of in files
	loggers map[string]*slog.Logger
	fileErr error // from opening a log file on first use, or from rewriting one
}

// OpenLogs creates the log files below the trial's directory. If that is empty, the logs are kept in memory.
func (x *Spec) OpenLogs(trialDir string) (*Logs, error) {
	if trialDir == "" {
		return &Logs{secrets: x.Secrets, loggers: make(map[string]*slog.Logger), buffers: make(map[string]*bytes.Buffer)}, nil
	}
	dir := filepath.Join(trialDir, results.NodesDir)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("create the directory for the nodes' logs: %w", err)
	}
	l := &Logs{dir: dir, secrets: x.Secrets, loggers: make(map[string]*slog.Logger)}
	for _, n := range x.Nodes {
		if err := l.open(n); err != nil {
			return nil, errors.Join(err, l.Close())
		}
	}
	return l, nil
}

func (l *Logs) open(node string) error {
	var w io.Writer
	if l.buffers != nil {
		l.buffers[node] = new(bytes.Buffer)
		w = l.buffers[node]
	} else {
		f, err := os.Create(filepath.Join(l.dir, node+".log"))
		if err != nil {
			return fmt.Errorf("open the log of node %s: %w", node, err)
		}
		l.files, w = append(l.files, f), f
	}
	l.loggers[node] = slog.New(lockedHandler{slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelInfo, ReplaceAttr: l.mask}), &l.writing})
	return nil
}

// A lockedHandler holds a read lock while it handles a record.
type lockedHandler struct {
	slog.Handler
	mu *sync.RWMutex
}

func (h lockedHandler) Handle(ctx context.Context, r slog.Record) error {
	h.mu.RLock()
	defer h.mu.RUnlock()
	return h.Handler.Handle(ctx, r)
}

// Conceal masks a secret from now on, and in what the nodes have logged so far: a server may log a token
// before a setup step captures it.
func (l *Logs) Conceal(secret string) {
	l.writing.Lock()
	defer l.writing.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.secrets.Add(secret) {
		return
	}
	for _, f := range l.files {
		if err := l.maskFile(f); err != nil {
			l.fileErr = errors.Join(l.fileErr, fmt.Errorf("remove a secret from the log of a node: %w", err))
		}
	}
}

func (l *Logs) maskFile(f *os.File) error {
	text, err := os.ReadFile(f.Name())
	masked := l.secrets.Known(string(text))
	if err != nil || masked == string(text) {
		return err
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return err
	}
	_, err = f.WriteString(masked)
	return errors.Join(err, f.Truncate(int64(len(masked))))
}

// Save writes the logs of a trial that kept them in memory, after it has ended.
func (l *Logs) Save(dir string) error {
	err := os.MkdirAll(dir, 0o755)
	for node, log := range l.buffers {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, node+".log"), log.Bytes(), 0o644))
	}
	return err
}

// mask removes secrets from the message and the attributes of a record, before they are quoted.
func (l *Logs) mask(_ []string, a slog.Attr) slog.Attr {
	if kind := a.Value.Kind(); kind == slog.KindString || kind == slog.KindAny {
		text := a.Value.String()
		if masked := l.secrets.Text(text); masked != text {
			a.Value = slog.StringValue(masked)
		}
	}
	return a
}

func (l *Logs) of(node string) *slog.Logger {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.loggers[node] == nil {
		if err := l.open(node); err != nil {
			l.fileErr = errors.Join(l.fileErr, err)
			l.loggers[node] = slog.New(slog.DiscardHandler)
		}
	}
	return l.loggers[node]
}

// Close closes the files.
func (l *Logs) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	errs := []error{l.fileErr}
	for _, f := range l.files {
		if err := f.Close(); err != nil {
			errs = append(errs, fmt.Errorf("close the log of a node: %w", err))
		}
	}
	return errors.Join(errs...)
}
