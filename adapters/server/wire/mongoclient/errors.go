package mongoclient

import (
	"errors"
	"regexp"
	"slices"

	"go.mongodb.org/mongo-driver/v2/mongo"

	"nines/adapters/existing/reconnect"
	"nines/adapters/server/wire/database"
)

// Error codes, from https://www.mongodb.com/docs/manual/reference/error-codes/.
const (
	codeUnauthorized            = 13
	codeIllegalOperation        = 20
	codeAlreadyInitialized      = 23
	codeNamespaceExists         = 48
	codeCommandNotFound         = 59
	codeInvalidOptions          = 72
	codeWriteConflict           = 112
	codeCommandNotSupported     = 115
	codeNoSuchTransaction       = 251
	codeAtlasError              = 8000
	codeNotWritablePrimary      = 10107
	codeDuplicateKey            = 11000
	codeNotPrimaryNoSecondaryOk = 13435
	codeNotPrimaryOrSecondary   = 13436
)

// hasCode reports whether the server refused a command with one of the codes. It is false after a write
// concern error, whatever its code, because the primary has then applied the write.
func hasCode(err error, codes ...int) bool {
	if write, ok := errors.AsType[mongo.WriteException](err); ok {
		return write.WriteConcernError == nil && slices.ContainsFunc(codes, write.HasErrorCode)
	}
	var command mongo.CommandError
	if !errors.As(err, &command) || !slices.Contains(codes, int(command.Code)) {
		return false
	}
	_, missing := command.Raw.LookupErr("writeConcernError")
	return missing != nil
}

// classify marks the errors which guarantee that a command had no effect. After any other error the outcome
// is unknown. That includes PrimarySteppedDown, InterruptedDueToReplStateChange and ShutdownInProgress,
// which may interrupt a write that has been applied.
func classify(err error) error {
	switch {
	case hasCode(err, codeNotWritablePrimary, codeNotPrimaryNoSecondaryOk, codeNotPrimaryOrSecondary):
		return database.Rejected(reconnect.Mark(err, reconnect.ErrReadOnly))
	case hasCode(err, codeUnauthorized, codeDuplicateKey):
		return database.Rejected(err)
	}
	return err
}

// classifyRouted is classify for mongos, which passes on the errors of shards and may have made earlier attempts.
// In particular, HostUnreachable arrives as a write error although the shard may have applied the write.
func classifyRouted(err error) error {
	if hasCode(err, codeUnauthorized, codeDuplicateKey) {
		return database.Rejected(err)
	}
	return err
}

// commitFailed reports whether the error of a commit guarantees that the transaction was aborted.
func commitFailed(err error) bool {
	labeled, ok := errors.AsType[mongo.ServerError](err)
	return ok && hasCode(err, codeWriteConflict) && !labeled.HasErrorLabel("UnknownTransactionCommitResult")
}

// isRefusal reports whether the server has turned a command down, and would do so again.
func isRefusal(err error) bool {
	return hasCode(err, codeUnauthorized, codeIllegalOperation, codeAlreadyInitialized, codeCommandNotFound,
		codeInvalidOptions, codeCommandNotSupported, codeAtlasError)
}

// wrapping matches what the driver puts around an error. It includes connection numbers, which would make
// every occurrence of an error look different.
var wrapping = regexp.MustCompile(`connection\([^)]*\) |error occurred during connection handshake: |, current topology: .*|write exception: |incomplete read of message header: `)

// shorten returns err without the driver's wrapping in its text.
func shorten(err error) error {
	if err == nil {
		return nil
	}
	return reconnect.Mark(errors.New(wrapping.ReplaceAllString(err.Error(), "")), err)
}
