package main

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"sync"
)

// serve prints its address, and serves until its standard input is closed. It therefore cannot outlive its parent.
func serve(protocol, size string) error {
	bytes, err := strconv.Atoi(size)
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer listener.Close()
	if protocol == "http" {
		go http.Serve(listener, new(store))
	} else {
		go serveEchoes(listener, bytes)
	}
	fmt.Println(listener.Addr())
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}

func serveEchoes(listener net.Listener, size int) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		go echoAll(conn, size)
	}
}

func echoAll(conn net.Conn, size int) {
	defer conn.Close()
	message := make([]byte, size)
	for {
		if _, err := io.ReadFull(conn, message); err != nil {
			return
		}
		if _, err := conn.Write(message); err != nil {
			return
		}
	}
}

// A store keeps the body of each request under its path.
type store struct{ values sync.Map }

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	s.values.Store(r.URL.Path, value)
	w.WriteHeader(http.StatusNoContent)
}
