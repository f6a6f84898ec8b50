package pg2pc

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
)

// A decisionLog durably records the transactions that a coordinator has committed. A transaction that is
// not in the log is presumed aborted.
type decisionLog struct {
	mu   sync.Mutex
	file *os.File
	made map[string]bool
}

// openLog reads or creates the log. It drops a truncated last line: that decision was never fsynced, so
// no participant was notified.
func openLog(path string) (*decisionLog, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, fmt.Errorf("open the decision log: %w", err)
	}
	d := &decisionLog{file: f, made: make(map[string]bool)}
	lines := bufio.NewReader(f)
	whole := int64(0)
	for {
		line, err := lines.ReadString('\n')
		if err != nil {
			break
		}
		whole += int64(len(line))
		d.made[strings.TrimSuffix(line, "\n")] = true
	}
	if err := f.Truncate(whole); err != nil {
		return nil, errors.Join(fmt.Errorf("read the decision log: %w", err), f.Close())
	}
	return d, nil
}

// commit logs the decision to commit, which holds once it is on disk. If the write fails, only rereading
// the log can tell whether it holds, so the coordinator panics.
func (d *decisionLog) commit(id string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	_, err := d.file.WriteString(id + "\n")
	if err == nil {
		err = d.file.Sync()
	}
	if err != nil {
		panic(fmt.Errorf("log a decision: %w", err))
	}
	d.made[id] = true
}

func (d *decisionLog) committed(id string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.made[id]
}
