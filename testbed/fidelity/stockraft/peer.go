package main

import (
	"errors"
	"net"
	"net/rpc"
	"sync/atomic"
	"time"
)

// A peer is another node. All requests that are forwarded to it share one connection.
type peer struct {
	host   string
	client atomic.Pointer[rpc.Client]
}

func (p *peer) forward(r Request, value *string) error {
	client, err := p.connect()
	if err != nil {
		return err
	}
	disconnect := func() {
		p.client.CompareAndSwap(client, nil)
		client.Close()
	}
	timer := time.AfterFunc(timeout, disconnect)
	defer timer.Stop()
	err = client.Call("Leader.Execute", r, value)
	if _, responded := errors.AsType[rpc.ServerError](err); err != nil && !responded {
		disconnect()
	}
	return err
}

func (p *peer) connect() (*rpc.Client, error) {
	for {
		if client := p.client.Load(); client != nil {
			return client, nil
		}
		conn, err := net.DialTimeout("tcp", net.JoinHostPort(p.host, forwardPort), timeout)
		if err != nil {
			return nil, err
		}
		if client := rpc.NewClient(conn); !p.client.CompareAndSwap(nil, client) {
			client.Close() // another request connected first
		}
	}
}
