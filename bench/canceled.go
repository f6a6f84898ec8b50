package bench

import (
	"context"
	"errors"
)

// This file marks the errors of the requests that nines itself ends before their timeout, or finds no connection
// for. Such a request has no result, so it is not an error of the service.

// ErrCanceled is wrapped by the error of such a request, or by the cause of its context.
var ErrCanceled = errors.New("nines has canceled the request")

// IsCanceled reports whether nines canceled the request that had this context and returned err.
func IsCanceled(ctx context.Context, err error) bool {
	return err != nil && (errors.Is(err, ErrCanceled) || errors.Is(context.Cause(ctx), ErrCanceled))
}
