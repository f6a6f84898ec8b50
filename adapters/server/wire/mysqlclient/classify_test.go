package mysqlclient

import (
	"database/sql/driver"
	"testing"

	"github.com/go-sql-driver/mysql"

	"nines/testbed/support/livetest"
)

func TestClassify(t *testing.T) {
	number := func(n uint16) error { return &mysql.MySQLError{Number: n} }
	const duringCommit, shutdown, interrupted, groupRollback, tikvTimeout = 1180, 1053, 1317, 3101, 9002
	livetest.WantClassified(t, classify,
		[]error{driver.ErrBadConn, number(errReadOnlyOption), number(errNotReady), number(errDeadlock), number(errWriteConflict)},
		[]error{mysql.ErrInvalidConn, number(duringCommit), number(shutdown), number(interrupted), number(groupRollback), number(tikvTimeout)})
}
