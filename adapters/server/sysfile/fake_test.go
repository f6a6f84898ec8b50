package sysfile

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.uber.org/goleak"
)

// fakeFile describes the server that this binary becomes with the argument serve. It takes the binary's path.
const fakeFile = `format: 1
name: fake
version: echo fake 1.2.3, built today
files:
  conf/sub/id: "{{.Name}}"
init:
  - sh -c 'echo init >> "$1/history"' sh {{.Dir}}
processes:
  - name: fake
    command: [%q, serve, "{{.Host}}:18080", "{{(index .Nodes 0).Dir}}"]
    bootstrap: --new
client:
  protocol: http
  port: 18080
  read: {get: "/kv/{{.Key}}"}
  write: {put: "/kv/{{.Key}}", body: "{{.Value}}"}
`

func TestMain(m *testing.M) {
	if len(os.Args) > 3 && os.Args[1] == "serve" {
		serve(os.Args[2], os.Args[3], os.Args[4:])
	}
	goleak.VerifyTestMain(m)
}

// serve is the fake server. It appends its further arguments to the file starts. All nodes share the directory
// shared, in which GET /NAME reads a file, and POST /NAME?TEXT writes one. /exit makes the process fail,
// and /hang never responds.
func serve(address, shared string, args []string) {
	starts, _ := os.ReadFile("starts") // missing at the first start
	if err := os.WriteFile("starts", fmt.Appendf(starts, "%v", args), 0o600); err != nil {
		panic(err)
	}
	fmt.Println("listening on", address)
	panic(http.ListenAndServe(address, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := filepath.Join(shared, strings.TrimPrefix(r.URL.Path, "/"))
		switch {
		case r.URL.Path == "/exit":
			os.Exit(3)
		case r.URL.Path == "/hang":
			<-r.Context().Done()
		case r.Method == http.MethodPost:
			if err := os.WriteFile(name, []byte(r.URL.RawQuery), 0o600); err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
			}
		default:
			http.ServeFile(w, r, name)
		}
	})))
}
