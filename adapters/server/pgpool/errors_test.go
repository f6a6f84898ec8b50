package pgpool_test

import (
	"errors"
	"net"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"nines/adapters/server/pgpool"
	"nines/bench"
	"nines/testbed/support/livetest"
)

func reply(severity, code string) error {
	return &pgconn.PgError{Severity: severity, SeverityUnlocalized: severity, Code: code}
}

func TestClassify(t *testing.T) {
	const terminated, canceled, resolutionUnknown, completionUnknown = "57P01", "57014", "08007", "40003"
	pooler := &pgconn.PgError{Severity: "ERROR", Code: "08P01", Message: "query_timeout"}
	for _, classify := range []func(error) error{pgpool.Classify, pgpool.ClassifyTxn} {
		livetest.WantClassified(t, classify,
			[]error{reply("ERROR", pgpool.ReadOnlyTransaction), reply("ERROR", pgpool.DiskFull)},
			[]error{
				reply("FATAL", terminated), reply("ERROR", canceled), reply("ERROR", resolutionUnknown), reply("ERROR", completionUnknown),
				reply("PANIC", pgpool.DiskFull), reply("FATAL", pgpool.SerializationFailure), pooler,
			})
	}
	if err := pgpool.ClassifyTxn(reply("ERROR", pgpool.SerializationFailure)); !errors.Is(err, bench.ErrAborted) {
		t.Errorf("%v, want an abort", err)
	}
}

// The server receives a COMMIT and closes the connection.
func TestCommitWithoutReplyIsUnknown(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	received := make(chan pgproto3.FrontendMessage, 1)
	go func() {
		defer close(received)
		c, err := l.Accept()
		l.Close()
		if err != nil {
			return
		}
		defer c.Close()
		server := pgproto3.NewBackend(c, c)
		_, _ = server.ReceiveStartupMessage()
		server.Send(&pgproto3.AuthenticationOk{})
		server.Send(&pgproto3.ReadyForQuery{TxStatus: 'T'})
		_ = server.Flush()
		m, _ := server.Receive()
		received <- m
	}()
	c, err := pgx.Connect(t.Context(), "postgres://app@"+l.Addr().String()+"/app?sslmode=disable")
	if err != nil {
		t.Fatal(err)
	}
	_, err = c.Exec(t.Context(), "commit")
	if query, _ := (<-received).(*pgproto3.Query); query == nil || query.String != "commit" {
		t.Fatalf("the server received %v", query)
	}
	if got := bench.OutcomeOf(pgpool.ClassifyTxn(err)); got != bench.Unknown {
		t.Errorf("the error %q is classified as %v", err, got)
	}
	<-c.PgConn().CleanupDone()
}
