package wire

// A ResponseError says why the response to an HTTP request is no success.
type ResponseError struct {
	Status int // 0 if it is not known
	Err    error
}

func (e *ResponseError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *ResponseError) Unwrap() error { return e.Err }
