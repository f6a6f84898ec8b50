package cmd

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"nines/adapters/host/kube"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/internal/testenv"
	"nines/testbed/support/clitest"
)

// onTerminal runs a command line on a pseudo-terminal at which the user types the given text.
func onTerminal(t *testing.T, typed string, args ...string) (screen string, code int) {
	t.Helper()
	return answerPrompt(t, "", typed, args...)
}

// answerPrompt is onTerminal for a user who types only when the prompt has appeared.
func answerPrompt(t *testing.T, prompt, typed string, args ...string) (screen string, code int) {
	t.Helper()
	user, tty := openTerminal(t, 100, 30)
	shown := make(chan []byte)
	go func() { // ends with EIO when the terminal is closed
		var text []byte
		for b := make([]byte, 1); !bytes.Contains(text, []byte(prompt)); text = append(text, b...) {
			if _, err := user.Read(b); err != nil {
				break
			}
		}
		fmt.Fprint(user, typed)
		rest, _ := io.ReadAll(user)
		shown <- append(text, rest...)
	}()
	code = execute(t.Context(), args, console.Terminal{In: tty, Out: io.Discard, Err: tty})
	tty.Close()
	return string(<-shown), code
}

func TestConfirmExistingPods(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		typed, flag string
		asks, runs  bool
	}{
		{typed: "\n", flag: "--tables", asks: true},
		{typed: "no\n", flag: "--quiet", asks: true},
		{typed: "\x04", flag: "--quiet", asks: true},
		{typed: "y\n", flag: "--quiet", asks: true, runs: true},
		{typed: "no\n", flag: "--yes", runs: true},
	} {
		c, out := newTwoClusters(t, "lab"), filepath.Join(t.TempDir(), "run")
		screen, code := onTerminal(t, tc.typed, c.run(out, "crash(leader)", "--namespace", "lab", tc.flag)...)
		_, missing := os.Stat(out)
		if strings.Contains(screen, "[y/N]") != tc.asks || !strings.Contains(screen, "etcd-0") || !strings.Contains(screen, "crash(leader)") {
			t.Errorf("%+v: the terminal shows:\n%s", tc, screen)
		}
		if ran := len(c.lab.seen(createJob)) > 0; ran != tc.runs || !ran && (code != exit.Interrupted || missing == nil) {
			t.Errorf("%+v: ran %t, exit code %d, results directory: %v", tc, ran, code, missing)
		}
	}
}

// A command gets the name of the leader's pod, and a KUBECONFIG that selects the run's target.
func TestCommandFollowsTarget(t *testing.T) {
	t.Parallel()
	binary := testenv.Program(t, "etcd")
	ip, dir := fmt.Sprintf("127.77.%d.%d", rand.N(250), 1+rand.N(250)), t.TempDir()
	client, peer := "http://"+ip+":2379", "http://"+ip+":2380"
	etcd := exec.Command(binary, "--data-dir", filepath.Join(dir, "data"), "--listen-client-urls", client, "--advertise-client-urls", client,
		"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", "default="+peer)
	etcd.SysProcAttr = &unix.SysProcAttr{Pdeathsig: unix.SIGKILL}
	if err := etcd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = etcd.Process.Kill(); _ = etcd.Wait() })
	c := newTwoClusters(t, "prod")
	c.lab.change(func() { c.lab.podIP = ip })
	fault := fmt.Sprintf(`run("sh -c 'cp ${KUBECONFIG%%%%:*} $0/$1' %s {leader}")`, dir)
	out := filepath.Join(dir, "run")
	_, errs, code := nines(t, c.run(out, fault, "--context", "lab", "--namespace", "lab", "--set", "faults[0].at=1100ms", "--rate", "300")...)
	clitest.WantCompleted(t, out, code, errs)
	got, err := kube.LoadConfig(kube.Selection{File: filepath.Join(dir, "etcd-0")}, os.Getenv)
	if err != nil || got.Cluster.Server != c.lab.URL || got.Namespace != "lab" {
		t.Errorf("the command's kubeconfig: %+v, %v\n%s", got, err, errs)
	}
	c.wantProdUntouched()
}
