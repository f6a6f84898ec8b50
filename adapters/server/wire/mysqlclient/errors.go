package mysqlclient

import (
	"database/sql/driver"
	"errors"
	"fmt"
	"slices"

	"github.com/go-sql-driver/mysql"

	"nines/adapters/existing/reconnect"
	"nines/adapters/server/wire/database"
)

// Error numbers, from https://mariadb.com/kb/en/mariadb-error-code-reference/ and MySQL's server error
// reference.
const (
	errRecordChanged   = 1020 // ER_CHECKREAD: a write conflict under innodb_snapshot_isolation
	errNoDatabase      = 1046 // ER_NO_DB_ERROR
	errNotReady        = 1047 // ER_UNKNOWN_COM_ERROR: a Galera node outside the primary component
	errDuplicate       = 1062 // ER_DUP_ENTRY
	errSyntax          = 1064 // ER_PARSE_ERROR
	errTableFull       = 1114 // ER_RECORD_FILE_FULL
	errFunctionFailed  = 1123 // ER_CANT_INITIALIZE_UDF
	errTableDenied     = 1142 // ER_TABLEACCESS_DENIED_ERROR
	errNoTable         = 1146 // ER_NO_SUCH_TABLE
	errUnknownVariable = 1193 // ER_UNKNOWN_SYSTEM_VARIABLE
	errLockWaitTimeout = 1205 // ER_LOCK_WAIT_TIMEOUT
	errDeadlock        = 1213 // ER_LOCK_DEADLOCK: also a failed certification in Galera
	errReadOnlyOption  = 1290 // ER_OPTION_PREVENTS_STATEMENT
	errReadOnlyTxn     = 1792 // ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION
	errReadOnlyMode    = 1836 // ER_READ_ONLY_MODE
	errSeveralChannels = 3079 // ER_REPLICA_MULTIPLE_CHANNELS_CMD

	// TiDB's own, from error-codes.md in pingcap/docs. Its timeouts, 9001 to 9005, leave the outcome unknown.
	errWriteConflict = 9007
)

// hasNumber reports whether err is a server error with one of the numbers.
func hasNumber(err error, numbers ...uint16) bool {
	var server *mysql.MySQLError
	return errors.As(err, &server) && slices.Contains(numbers, server.Number)
}

// classify marks the errors which guarantee that a statement had no effect. After any other error the
// outcome is unknown. That includes 1180 (an error during the commit), 1053 (a shutdown) and 1317 (an
// interruption), which may arrive after the transaction was replicated. It also includes 3101: Group
// Replication returns it for a failed certification, but also for every transaction that is waiting for its
// certification when the member leaves the group, and the majority may commit those. Such a transaction can
// also get 3100 (a replication hook failed).
//
// 1213 is definite even in reply to a commit. It is how Galera reports every conflict, and it tells the
// application to retry. Galera also returns it if the node loses the group while a replicated transaction is
// aborting ours. That transaction is ordered first and writes a row that ours has locked in order to write
// it, so ours fails certification on the other nodes too. If it commits nevertheless, Galera has misreported
// the outcome to any application.
func classify(err error) error {
	switch {
	case hasNumber(err, errReadOnlyOption, errReadOnlyTxn, errReadOnlyMode):
		return database.Rejected(reconnect.Mark(err, reconnect.ErrReadOnly))
	case hasNumber(err, errNoTable):
		return database.Rejected(reconnect.Mark(err, database.ErrNoTable))
	case hasNumber(err, errNotReady, errTableFull, errTableDenied, errLockWaitTimeout, errDeadlock, errWriteConflict),
		errors.Is(err, driver.ErrBadConn): // the library returns this only if it sent nothing
		return database.Rejected(err)
	}
	return err
}

// explain rewords the errors that do not tell a user what happened.
func explain(err error) error {
	switch {
	case hasNumber(err, errNoDatabase):
		return fmt.Errorf("%w: name one, as in mysql://USER@HOST/DATABASE", err)
	case errors.Is(err, mysql.ErrInvalidConn):
		return reconnect.Mark(errors.New("connection lost"), err)
	}
	return err
}
