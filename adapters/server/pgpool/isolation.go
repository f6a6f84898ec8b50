package pgpool

import (
	"fmt"
	"strings"
)

// Isolation is one of PostgreSQL's transaction isolation levels. The zero value means ReadCommitted.
type Isolation string

// The values of [Config.Isolation].
const (
	ReadCommitted  Isolation = "read-committed"
	RepeatableRead Isolation = "repeatable-read" // PostgreSQL implements it as snapshot isolation
	Serializable   Isolation = "serializable"
)

// ParseIsolation parses the setting "isolation". It also accepts SQL's spelling, such as REPEATABLE READ.
func ParseIsolation(text string) (Isolation, error) {
	switch level := Isolation(strings.NewReplacer(" ", "-", "_", "-").Replace(strings.ToLower(text))); level {
	case "", ReadCommitted, RepeatableRead, Serializable:
		return level, nil
	case "snapshot-isolation":
		return RepeatableRead, nil
	}
	return "", fmt.Errorf("isolation: %q: want %s, %s or %s", text, ReadCommitted, RepeatableRead, Serializable)
}

// SQL returns the level as BEGIN ISOLATION LEVEL takes it.
func (i Isolation) SQL() string {
	switch i {
	case RepeatableRead:
		return "repeatable read"
	case Serializable:
		return "serializable"
	}
	return "read committed"
}

// Columns is the column list of the table of keys.
const Columns = "(key text primary key, id bigint not null, padding bytea not null)"

// DefaultPort is the default port of PostgreSQL.
const DefaultPort = "5432"
