//go:build unix

package outcometest

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// A Protocol is what the proxy knows about a wire protocol. The zero value suits any protocol in which the
// client and the server take turns.
type Protocol struct {
	request, reply framer // nil takes all data for a request or a reply
	// errors are the replies with which a proxy or a dying server leaves the outcome of a request open.
	errors []fault
}

// A framer returns the size of the first message in data, or 0 if it cannot tell yet. counts is false for a
// message that begins no request or reply, such as a keepalive.
type framer func(data []byte) (size int, counts bool)

// Redis returns RESP, with the errors of twemproxy, Envoy and RedisRaft.
func Redis() Protocol {
	var p Protocol
	waits := func(e exchange) int { return bytes.Count(e.request, []byte("\r\nwait\r\n")) }
	for _, text := range []string{"ERR Connection timed out", "upstream failure", "TIMEOUT no reply from leader"} {
		p.errors = append(p.errors, fault{name: text, reply: func(e exchange) []byte { return bytes.Repeat([]byte("-"+text+"\r\n"), 1+waits(e)) }})
	}
	p.errors = append(p.errors, fault{name: "a refusal of WAIT alone", reply: func(e exchange) []byte {
		return append(bytes.TrimSuffix(e.reply, []byte(":1\r\n")), strings.Repeat("-LOADING the dataset\r\n", waits(e))...)
	}})
	return p
}

// PostgreSQL returns its protocol, with the errors of PgBouncer and of a shutdown.
func PostgreSQL() Protocol {
	var p Protocol
	for _, e := range [][2]string{{"08P01", "server conn crashed?"}, {"57P01", "terminating connection due to administrator command"}} {
		fields := fmt.Sprintf("SFATAL\x00VFATAL\x00C%s\x00M%s\x00\x00", e[0], e[1])
		header := binary.BigEndian.AppendUint32([]byte{'E'}, uint32(4+len(fields)))
		p.errors = append(p.errors, fault{name: "error " + e[0], reply: fixed(string(header) + fields)})
	}
	return p
}

// MySQL returns its protocol, with the errors of Group Replication, Galera, a shutdown and a proxy.
func MySQL() Protocol {
	p := Protocol{request: func(data []byte) (int, bool) {
		const quit, closeStatement = 0x01, 0x19 // these commands have no reply
		if len(data) < 5 {
			return 0, false
		}
		return 4 + int(binary.LittleEndian.Uint32(data)&0xffffff), data[3] == 0 && data[4] != quit && data[4] != closeStatement
	}}
	for _, number := range []uint16{3101, 1180, 1053, 2013} {
		body := append(binary.LittleEndian.AppendUint16([]byte{0xff}, number), "#HY000injected"...)
		p.errors = append(p.errors, fault{name: fmt.Sprint("error ", number), reply: fixed(string(append([]byte{byte(len(body)), 0, 0, 1}, body...)))})
	}
	return p
}

// MongoDB returns its protocol, with the errors of mongos, a shutdown and a step-down.
func MongoDB() Protocol {
	frame := func(data []byte) (int, bool) {
		if len(data) < 4 {
			return 0, false
		}
		return int(binary.LittleEndian.Uint32(data)), true
	}
	const body = 21 // the offset of the document in an OP_MSG
	message := func(e exchange, elements ...[]byte) []byte {
		m := append(slices.Clone(e.reply[:body]), bsonDocument(elements...)...)
		binary.LittleEndian.PutUint32(m, uint32(len(m)))
		return m
	}
	labels := bsonElement(bsonArray, "errorLabels", bsonDocument(bsonText("0", "RetryableWriteError")))
	p := Protocol{request: frame, reply: frame}
	for _, code := range []uint32{6, 91, 11602} { // HostUnreachable, ShutdownInProgress, InterruptedDueToReplStateChange
		p.errors = append(p.errors, fault{name: fmt.Sprint("error ", code), reply: func(e exchange) []byte {
			return message(e, bsonNumber("ok", 0), bsonNumber("code", code), bsonText("errmsg", "injected"), labels)
		}})
	}
	for _, code := range []uint32{64, 10107} { // WriteConcernTimeout, NotWritablePrimary
		p.errors = append(p.errors, fault{name: fmt.Sprint("write concern error ", code), reply: func(e exchange) []byte {
			failure := bsonDocument(bsonNumber("code", code), bsonText("errmsg", "injected"))
			return message(e, e.reply[body+4:len(e.reply)-1], bsonElement(bsonObject, "writeConcernError", failure), labels)
		}})
	}
	return p
}

// The types of BSON elements.
const (
	bsonString = 0x02
	bsonObject = 0x03
	bsonArray  = 0x04
	bsonInt32  = 0x10
)

func bsonDocument(elements ...[]byte) []byte {
	all := append(slices.Concat(elements...), 0)
	return append(binary.LittleEndian.AppendUint32(nil, uint32(4+len(all))), all...)
}

func bsonElement(kind byte, name string, value []byte) []byte {
	return slices.Concat([]byte{kind}, []byte(name+"\x00"), value)
}

func bsonNumber(name string, n uint32) []byte {
	return bsonElement(bsonInt32, name, binary.LittleEndian.AppendUint32(nil, n))
}

func bsonText(name, text string) []byte {
	return bsonElement(bsonString, name, append(binary.LittleEndian.AppendUint32(nil, uint32(len(text)+1)), text+"\x00"...))
}

// HTTP returns HTTP/1.1, with the errors of a gateway.
func HTTP() Protocol {
	var p Protocol
	for _, status := range []int{http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout} {
		name := fmt.Sprint(status, " ", http.StatusText(status))
		p.errors = append(p.errors, fault{name: name, reply: fixed("HTTP/1.1 " + name + "\r\nRetry-After: 0\r\nContent-Length: 2\r\n\r\n{}")})
	}
	return p
}

// GRPC returns gRPC without TLS, with the errors of Envoy and of an etcd that loses its leader.
func GRPC() Protocol {
	const (
		preface    = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
		headerSize = 9
		headers    = 0x01 // the type of a HEADERS frame
		endAll     = 0x05 // END_STREAM and END_HEADERS
	)
	frame := func(data []byte) (int, bool) {
		switch {
		case len(data) < headerSize:
			return 0, false
		case bytes.HasPrefix(data, []byte(preface[:headerSize])):
			return len(preface), false
		}
		return headerSize + int(binary.BigEndian.Uint32(data)>>8), data[3] == headers
	}
	p := Protocol{request: frame, reply: frame}
	for _, text := range []string{"upstream connect error or disconnect/reset before headers", "etcdserver: leader changed", "etcdserver: request timed out"} {
		var block []byte
		for _, field := range [][2]string{{":status", "200"}, {"content-type", "application/grpc"}, {"grpc-status", "14"}, {"grpc-message", text}} {
			block = fmt.Appendf(block, "\x00%c%s%c%s", len(field[0]), field[0], len(field[1]), field[1]) // a literal field of HPACK
		}
		p.errors = append(p.errors, fault{name: "Unavailable: " + text, reply: func(e exchange) []byte {
			return slices.Concat([]byte{0, 0, byte(len(block)), headers, endAll}, e.reply[5:headerSize], block)
		}})
	}
	return p
}

// NATS returns its protocol, with the errors of JetStream. A server reports that there are no responders
// only for a request that it has delivered to nobody.
func NATS() Protocol {
	frame := func(data []byte) (int, bool) {
		line, _, complete := bytes.Cut(data, []byte("\r\n"))
		if !complete {
			return 0, false
		}
		words := strings.Split(string(line), " ")
		if !slices.Contains([]string{"PUB", "HPUB", "MSG", "HMSG"}, words[0]) {
			return len(line) + 2, false
		}
		payload, _ := strconv.Atoi(words[len(words)-1]) // the client and the server send valid messages
		return len(line) + 2 + payload + 2, true
	}
	respond := func(status, body string) func(exchange) []byte {
		return func(e exchange) []byte {
			inbox, header := bytes.Fields(e.request)[2], "NATS/1.0"+status+"\r\n\r\n"
			return fmt.Appendf(nil, "HMSG %s 1 %d %d\r\n%s%s\r\n", inbox, len(header), len(header)+len(body), header, body)
		}
	}
	return Protocol{frame, frame, []fault{
		{name: "503 no responders", unsent: true, reply: respond(" 503", "")},
		{name: "408 timeout", reply: respond(" 408 Request Timeout", "")},
		{name: "503 from JetStream", reply: respond("", `{"error":{"code":503,"err_code":10008,"description":"JetStream system temporarily unavailable"}}`)},
		{name: "a stale connection", reply: fixed("-ERR 'Stale Connection'\r\n")},
	}}
}

// AMQP returns AMQP 0-9-1, with a negative confirmation and the error of a shutdown.
func AMQP() Protocol {
	const header, method = "AMQP\x00\x00\x09\x01", 1
	frame := func(data []byte) (int, bool) {
		switch {
		case len(data) < len(header):
			return 0, false
		case bytes.HasPrefix(data, []byte(header)):
			return len(header), true
		}
		return 8 + int(binary.BigEndian.Uint32(data[3:])), data[0] == method
	}
	return Protocol{frame, frame, []fault{
		{name: "basic.nack", reply: func(e exchange) []byte {
			return bytes.Replace(e.reply, []byte("\x00\x3c\x00\x50"), []byte("\x00\x3c\x00\x78"), 1)
		}},
		{name: "connection.close", reply: fixed("\x01\x00\x00\x00\x00\x00\x0b\x00\x0a\x00\x32\x01\x40\x00\x00\x00\x00\x00\xce")},
	}}
}

// ZooKeeper returns its protocol, with the errors of a server that loses its quorum or the session.
func ZooKeeper() Protocol {
	frame := func(data []byte) (int, bool) {
		const ping = -2 // the xid of a keepalive
		if len(data) < 8 {
			return 0, false
		}
		return 4 + int(binary.BigEndian.Uint32(data)), int32(binary.BigEndian.Uint32(data[4:])) != ping
	}
	p := Protocol{request: frame, reply: frame}
	for _, code := range []int32{-4, -7, -112} { // ConnectionLoss, OperationTimeout, SessionExpired
		p.errors = append(p.errors, fault{name: fmt.Sprint("error ", code), reply: func(e exchange) []byte {
			return binary.BigEndian.AppendUint32(append([]byte{0, 0, 0, 16}, e.reply[4:16]...), uint32(code)) // keeps the xid and the zxid
		}})
	}
	return p
}

// JSONLines returns the protocol of drivers, with Maelstrom's indefinite errors.
func JSONLines() Protocol {
	var p Protocol
	for _, code := range []int{0, 13, 1000} { // a timeout, a crash, and a code of the user's own
		p.errors = append(p.errors, fault{name: fmt.Sprint("error ", code), reply: fixed(fmt.Sprintf(`{"type": "error", "code": %d}`+"\n", code))})
	}
	return p
}
