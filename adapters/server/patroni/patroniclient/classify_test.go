package patroniclient

import (
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"nines/adapters/internal/livetest"
)

func TestClassify(t *testing.T) {
	state := func(severity, code string) error {
		return &pgconn.PgError{Severity: severity, SeverityUnlocalized: severity, Code: code}
	}
	const readOnly, serialization, diskFull, terminated, canceled = "25006", "40001", "53100", "57P01", "57014"
	livetest.WantClassified(t, classify,
		[]error{state("ERROR", readOnly), state("ERROR", serialization), state("ERROR", diskFull)},
		[]error{state("FATAL", terminated), state("ERROR", canceled), state("PANIC", diskFull)})
}
