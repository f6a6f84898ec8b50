package pgpool

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5/pgconn"

	"nines/adapters/existing/reconnect"
	"nines/adapters/server/wire/database"
	"nines/bench"
)

// SQLSTATE codes, from https://www.postgresql.org/docs/current/errcodes-appendix.html.
const (
	FeatureNotSupported   = "0A000"
	ReadOnlyTransaction   = "25006"
	InvalidSchemaName     = "3F000"
	SerializationFailure  = "40001"
	DeadlockDetected      = "40P01"
	InsufficientPrivilege = "42501"
	UndefinedColumn       = "42703"
	UndefinedObject       = "42704"
	UndefinedFunction     = "42883"
	UndefinedTable        = "42P01"
	DiskFull              = "53100"
	CannotConnectNow      = "57P03"
)

// HasCode reports whether err is a PostgreSQL error with one of the codes.
func HasCode(err error, codes ...string) bool {
	var reply *pgconn.PgError
	return errors.As(err, &reply) && slices.Contains(codes, reply.Code)
}

// rolledBack is like HasCode, but false for the severities FATAL and PANIC. Those end the session at any
// point, also after the commit record was written.
func rolledBack(err error, codes ...string) bool {
	var reply *pgconn.PgError
	return errors.As(err, &reply) && cmp.Or(reply.SeverityUnlocalized, reply.Severity) == "ERROR" && slices.Contains(codes, reply.Code)
}

// Classify takes the error of a statement that may commit, and wraps [bench.ErrRejected] around it if the
// server has replied that it rolled the transaction back. After any other error the outcome is unknown:
//
//   - A session that is terminated (57P01) while it waits for a standby has committed.
//   - A cancellation or statement timeout (57014) may interrupt the commit of a distributed database, which
//     also has 08007 and 40003 for an ambiguous commit.
//   - PgBouncer sends 08P01 for everything, including query_timeout and "server conn crashed?", when it has
//     already forwarded the statement.
//   - [pgconn.SafeToRetry] is not consulted, because a wrong answer of the library would make a committed write
//     look rejected.
func Classify(err error) error {
	switch {
	case errors.Is(err, bench.ErrRejected):
		return err
	case rolledBack(err, ReadOnlyTransaction):
		return database.Rejected(reconnect.Mark(err, reconnect.ErrReadOnly))
	case rolledBack(err, SerializationFailure, DeadlockDetected, DiskFull, UndefinedTable):
		return database.Rejected(err)
	}
	return err
}

// ClassifyTxn is like [Classify] for the error of a transaction, in which a conflict is an abort.
func ClassifyTxn(err error) error {
	if rolledBack(err, SerializationFailure, DeadlockDetected) {
		return fmt.Errorf("%w: %w", err, bench.ErrAborted)
	}
	return Classify(err)
}
