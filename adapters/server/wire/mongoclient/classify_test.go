package mongoclient

import (
	"fmt"
	"testing"

	"go.mongodb.org/mongo-driver/v2/mongo"

	"nines/testbed/support/livetest"
)

func TestClassify(t *testing.T) {
	code := func(c int32) error { return mongo.CommandError{Code: c, Message: fmt.Sprint("code ", c)} }
	const steppedDown, stateChange, shutdown = 189, 11602, 91
	unconfirmed := mongo.WriteException{WriteConcernError: &mongo.WriteConcernError{Code: codeNotWritablePrimary}}
	livetest.WantClassified(t, classify,
		[]error{code(codeNotWritablePrimary), code(codeUnauthorized)},
		[]error{code(steppedDown), code(stateChange), code(shutdown), unconfirmed})
}

// mongos reports a shard that fails during a write as a write error, and may have made earlier attempts.
func TestClassifyRouted(t *testing.T) {
	code := func(c int) error { return mongo.WriteException{WriteErrors: mongo.WriteErrors{{Code: c}}} }
	const hostUnreachable, networkTimeout, noPrimaryFound = 6, 89, 133
	livetest.WantClassified(t, classifyRouted,
		[]error{code(codeUnauthorized), code(codeDuplicateKey)},
		[]error{code(hostUnreachable), code(networkTimeout), code(noPrimaryFound), code(codeNotWritablePrimary)})
}

func TestCommitFailed(t *testing.T) {
	if !commitFailed(mongo.CommandError{Code: codeWriteConflict}) {
		t.Error("a write conflict leaves the outcome unknown")
	}
	for _, err := range []error{
		mongo.CommandError{Code: codeWriteConflict, Labels: []string{"UnknownTransactionCommitResult"}},
		mongo.CommandError{Code: codeNoSuchTransaction},
	} {
		if commitFailed(err) {
			t.Errorf("%#v counts as an abort", err)
		}
	}
}
