// Command cpucosts measures the costs of the preset go-tcp of the model of CPU time.
//
// It starts itself as a server with one CPU, keeps that busy over loopback connections, and divides the server's CPU time by
// its work. CPU time includes the kernel's, and depends less on other load than elapsed time does.
//
// A message is half of a TCP echo of 64 bytes, and a request is an HTTP POST of 64 bytes. An echo with 16 KiB more
// gives the cost of size. Each cost is the median of five rounds over 16 connections.
//
// The costs of a command and of a dependency come from the built-in protocols, which the nines on the PATH runs.
package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	rounds      = 5
	connections = 16
	exchanges   = 5000 // per connection, each after the response to the previous one
	small       = 64   // bytes
	large       = small + largeKiB<<10
	largeKiB    = 16
)

func main() {
	run := measure
	if len(os.Args) == 3 {
		run = func() error { return serve(os.Args[1], os.Args[2]) }
	}
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "cpucosts:", err)
		os.Exit(1)
	}
}

func measure() error {
	var perMessage, perRequest, perKiB []time.Duration
	for range rounds {
		smallEcho, err1 := costOfExchange("tcp", small, echo)
		largeEcho, err2 := costOfExchange("tcp", large, echo)
		request, err3 := costOfExchange("http", small, put)
		if err := errors.Join(err1, err2, err3); err != nil {
			return err
		}
		// An echo is two messages: one is received, and one is sent.
		perMessage = append(perMessage, smallEcho/2)
		perKiB = append(perKiB, (largeEcho-smallEcho)/2/largeKiB)
		perRequest = append(perRequest, request)
	}
	report("per_message", perMessage)
	report("per_request", perRequest)
	report("per_kib", perKiB)
	return measureProtocols()
}

func report(field string, costs []time.Duration) {
	slices.Sort(costs)
	fmt.Printf("%s: %v # the median of %d rounds, from %v to %v\n", field, costs[len(costs)/2], len(costs), costs[0], costs[len(costs)-1])
}

// costOfExchange returns the CPU time of a new server per exchange. client makes the exchanges of one connection.
func costOfExchange(protocol string, size int, client func(address string, size int) error) (time.Duration, error) {
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	server := exec.Command(self, protocol, strconv.Itoa(size))
	server.Env = append(os.Environ(), "GOMAXPROCS=1")
	server.Stderr = os.Stderr
	stdin, err1 := server.StdinPipe()
	stdout, err2 := server.StdoutPipe()
	if err := errors.Join(err1, err2); err != nil {
		return 0, err
	}
	if err := server.Start(); err != nil {
		return 0, err
	}
	address, err := bufio.NewReader(stdout).ReadString('\n')
	if err == nil {
		err = onEachConnection(func() error { return client(strings.TrimSpace(address), size) })
	}
	if err := errors.Join(err, stdin.Close(), server.Wait()); err != nil {
		return 0, fmt.Errorf("%s with %d bytes: %w", protocol, size, err)
	}
	return (server.ProcessState.UserTime() + server.ProcessState.SystemTime()) / (connections * exchanges), nil
}

func onEachConnection(client func() error) error {
	errs := make([]error, connections)
	var clients sync.WaitGroup
	for i := range errs {
		clients.Go(func() { errs[i] = client() })
	}
	clients.Wait()
	return errors.Join(errs...)
}

func echo(address string, size int) error {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return err
	}
	defer conn.Close()
	message := make([]byte, size)
	for range exchanges {
		if _, err := conn.Write(message); err != nil {
			return err
		}
		if _, err := io.ReadFull(conn, message); err != nil {
			return err
		}
	}
	return nil
}

func put(address string, size int) error {
	client := http.Client{Transport: new(http.Transport)}
	defer client.CloseIdleConnections()
	value := make([]byte, size)
	for i := range exchanges {
		response, err := client.Post(fmt.Sprintf("http://%s/%d", address, i), "application/octet-stream", bytes.NewReader(value))
		if err != nil {
			return err
		}
		response.Body.Close()
		if response.StatusCode != http.StatusNoContent {
			return errors.New(response.Status)
		}
	}
	return nil
}
