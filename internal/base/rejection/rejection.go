// Package rejection defines why a transaction was rejected. The reason is the Result of its sample, which a
// transaction does not otherwise use. It is 0 in imported histories and in the results of earlier releases.
package rejection

// The reasons. They are stored in result files, so they must not change.
const (
	Aborted uint64 = 2 // the system rolled the transaction back
	Refused uint64 = 3 // any other error without effect, such as a refused connection
)
