package footprint

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"nines/bench"
)

// A failing session responds to every operation with the same error.
type failing struct {
	err  error
	sent int
}

func (f *failing) Do(context.Context, *bench.Op) (bench.Reply, error) {
	f.sent++
	return bench.Reply{}, f.err
}

func (*failing) Close() error { return nil }

// writeTwice returns how many of two writes reach a server that fails with err, and the error of the first.
func writeTwice(t *testing.T, b *Brake, err error) (sent int, first error) {
	server := &failing{err: err}
	session := b.Wrap(server)
	_, first = session.Do(t.Context(), &bench.Op{Kind: bench.Write})
	_, _ = session.Do(t.Context(), &bench.Op{Kind: bench.Write})
	return server.sent, first
}

func TestBrake(t *testing.T) {
	for text, full := range map[string]bool{
		"etcdserver: mvcc: database space exceeded":                                                 true,
		"OOM command not allowed when used memory > 'maxmemory'.":                                   true,
		"MISCONF Errors writing to the AOF file: File too large":                                    true,
		"nats: API error: code=503 err_code=10023 description=insufficient resources":               true,
		"nats: API error: code=400 err_code=10002 description=resource limits exceeded for account": true,
		"ERROR: konnte Datei nicht erweitern (SQLSTATE 53100)":                                      true,
		"Error 1114 (HY000): The table 'nines_a' is full":                                           true,
		"Error 3 (HY000): Error writing file '/tmp/a' (OS errno 28 - Kein Platz)":                   true,
		"Error 1030 (HY000): Got error 28 from storage engine":                                      true,
		"(OutOfDiskSpace) available disk space is less than required":                               true,
		"(AtlasError) you are over your space quota, using 513 MB of 512 MB":                        true,
		"the broker blocks publishers during a resource alarm: low on disk":                         true,
		"unknown error: -125": true,
		"status 507":          true,
		"status 500: write /data/log: no space left on device": true,
		"status 503": false,
		"Error 1180 (HY000): Got error 149 during COMMIT":                                               false,
		"Error 3101 (HY000): Plugin instructed the server to rollback the current transaction.":         false,
		"FATAL: sorry, too many clients already (SQLSTATE 53300)":                                       false,
		"nats: API error: code=503 err_code=10008 description=JetStream system temporarily unavailable": false,
	} {
		b := Arm(nil)
		sent, err := writeTwice(t, b, errors.New(text))
		if (b.Err() != nil) != full || (sent == 1) != full || bench.IsCanceled(t.Context(), err) != full {
			t.Errorf("%s: %d writes were sent, and the brake says %v; want it pulled: %t", text, sent, b.Err(), full)
		}
		if bench.OutcomeOf(err) != bench.Unknown {
			t.Errorf("%s: the brake has changed the outcome to %v", text, bench.OutcomeOf(err))
		}
	}
}

func TestBrakeLeavesOtherFullDisksAlone(t *testing.T) {
	full := errors.New("no space left on device")
	if sent, err := writeTwice(t, new(Brake), full); sent != 2 || err != full {
		t.Errorf("a cluster that nines has started got %d of 2 writes: %v", sent, err)
	}
	if sent, _ := writeTwice(t, Arm(nil), fmt.Errorf("%w: the driver: %w", bench.ErrFatal, full)); sent != 2 {
		t.Error("the disk of this machine has pulled the brake")
	}
}
