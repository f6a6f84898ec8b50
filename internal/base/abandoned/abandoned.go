// Package abandoned marks the requests that nines itself ends before their timeout, or finds no connection for. Such a
// request has no result, so it is not an error of the service.
package abandoned

import "errors"

// Err is wrapped by the error of such a request, or by the cause of its context.
var Err = errors.New("nines has abandoned the request")

// Result is the field Result of its sample. The outcome still says whether it may have taken effect.
const Result uint64 = 4
