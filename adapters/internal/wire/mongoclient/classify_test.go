package mongoclient

import (
	"fmt"
	"testing"

	"go.mongodb.org/mongo-driver/v2/mongo"

	"nines/adapters/internal/livetest"
)

func TestClassify(t *testing.T) {
	code := func(c int32) error { return mongo.CommandError{Code: c, Message: fmt.Sprint("code ", c)} }
	const steppedDown, stateChange, shutdown = 189, 11602, 91
	unconfirmed := mongo.WriteException{WriteConcernError: &mongo.WriteConcernError{Code: codeNotWritablePrimary}}
	livetest.WantClassified(t, classify,
		[]error{code(codeNotWritablePrimary), code(codeUnauthorized)},
		[]error{code(steppedDown), code(stateChange), code(shutdown), unconfirmed})
}
