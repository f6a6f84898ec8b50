package driver

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/server/wire"
)

// TestMain also runs the test binary as a driver, or as a parent of one.
func TestMain(m *testing.M) {
	switch {
	case len(os.Args) == 3 && os.Args[1] == "fake-driver":
		fakeDriver(os.Args[2])
	case len(os.Args) == 2 && os.Args[1] == "fake-parent":
		fakeParent()
	default:
		goleak.VerifyTestMain(m)
	}
}

// newFake returns a client whose driver is this binary, in a mode of fakeDriver.
func newFake(t testing.TB, mode string) *Client {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return newClient(t, wire.Config{Driver: []string{self, "fake-driver", mode}, Dir: t.TempDir()})
}

func newClient(t testing.TB, config wire.Config) *Client {
	c, err := New(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func node() host.Place { return host.Place{Name: "n1", Client: "127.0.0.1"} }

// fakeDriver serves one request at a time. Its reads find nothing. mode selects what it does at its
// third write, or "" for nothing special. While the file "outage" exists, it waits for the system.
func fakeDriver(mode string) {
	in, out := bufio.NewReader(os.Stdin), bufio.NewWriter(os.Stdout)
	for writes := 0; ; {
		if in.Buffered() == 0 {
			out.Flush()
		}
		line, err := in.ReadBytes('\n')
		var m struct {
			Src  string
			Body struct {
				Type  string
				MsgID int `json:"msg_id"`
			}
		}
		if err != nil || json.Unmarshal(line, &m) != nil {
			return
		}
		if m.Body.Type == "write" {
			writes++
		}
		if mode != "" && !misbehave(mode, m.Body.Type, writes) {
			continue
		}
		fmt.Fprintf(out, `{"src":"driver","dest":%q,"body":{"type":"%s_ok","in_reply_to":%d,"value":null}}`+"\n", m.Src, m.Body.Type, m.Body.MsgID)
	}
}

// misbehave simulates the driver bug that mode selects, and reports whether the fake driver should still
// respond.
func misbehave(mode, kind string, writes int) bool {
	for _, err := os.Stat("outage"); err == nil && kind != "init"; _, err = os.Stat("outage") {
		time.Sleep(10 * time.Millisecond)
	}
	if mode == "with a child" && kind == "init" {
		child := exec.Command("sleep", "60")
		child.ExtraFiles = []*os.File{openFIFO()}
		_ = child.Start()
	}
	if kind == "init" { // standard error is a separate pipe, so it is written several round trips before the bug
		fmt.Fprintln(os.Stderr, strings.Repeat("noise\n", 100_000)+"last words")
	}
	if kind != "write" || writes < 3 {
		return true
	}
	switch mode {
	case "exits":
		os.Exit(3)
	case "prints garbage":
		fmt.Println("connected to the database")
	case "prints an endless line":
		for {
			fmt.Print(strings.Repeat("x", 1<<16))
		}
	case "closes its output":
		os.Stdout.Close()
		time.Sleep(time.Hour)
	case "stops reading":
		if !isControl() {
			time.Sleep(time.Hour)
		}
	case "ignores writes":
		return isControl()
	case "ignores writes in every copy":
		return false
	case "loses one request":
		return writes > 3
	}
	return true
}

// isControl reports whether another copy of the driver reached this point first.
func isControl() bool {
	first := fmt.Sprint(os.Getpid())
	_ = os.Symlink(first, "first")
	target, _ := os.Readlink("first")
	return target != first
}

func openFIFO() *os.File {
	f, _ := os.OpenFile("fifo", os.O_WRONLY, 0)
	return f
}

// fakeParent starts a driver in the working directory and waits to be killed.
func fakeParent() {
	self, _ := filepath.Abs(os.Args[0])
	c, _ := New(wire.Config{Driver: []string{self, "fake-driver", "with a child"}})
	fmt.Println(c.Setup(c.ctx, []host.Place{node()}))
	time.Sleep(time.Minute)
}
