//go:build unix

package outcometest

// A fault is what happens to one exchange. The connection is closed afterwards.
type fault struct {
	name   string
	unsent bool // the server does not get the request
	silent bool // the connection stays open until the client gives up
	reset  bool // the connection ends with RST instead of FIN
	// reply returns what the client gets instead of the reply. If it is nil, the client gets nothing.
	reply func(exchange) []byte
}

// connectionFaults returns the faults that do not depend on the protocol.
func connectionFaults() []fault {
	return []fault{
		{name: "FIN before the request", unsent: true},
		{name: "FIN after the request"},
		{name: "RST after the request", reset: true},
		{name: "silence", silent: true},
		{name: "half of the reply", reply: func(e exchange) []byte { return e.reply[:len(e.reply)/2] }},
		{name: "the reply without its last byte", reply: func(e exchange) []byte { return e.reply[:len(e.reply)-1] }},
		// The first bytes keep a client that takes them for a length from allocating gigabytes. The \xff bytes
		// keep ZooKeeper's client from seeing a future zxid, after which no server would accept it.
		{name: "garbage", reply: fixed("\x00\x00\x00\x10junk\xff\xff\xff\xff\xff\xff\xff\xff\r\n\r\n")},
	}
}

func fixed(reply string) func(exchange) []byte { return func(exchange) []byte { return []byte(reply) } }

// inject applies the fault to a stopped exchange.
func (f *fault) inject(e exchange) {
	if f.reply != nil {
		_, _ = e.client.Write(f.reply(e)) // the client may have timed out
	}
	if f.reset {
		_ = e.client.SetLinger(0)
	}
	if !f.silent {
		e.close()
	}
}
