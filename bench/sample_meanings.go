package bench

// A [Sample] has one set of columns for all workloads. Its Key is a key, its Arg, Expect and Result are the IDs of
// values, and its User is a user, except where an accessor in this file says otherwise. Read and write such a column
// only through its accessor. The columns are in the result files of every release, so their uses must not change.

// TxnID returns the ID of the [TxnRecord] of a [Transact]. It is stored in Arg. To a commit protocol, a Write or a
// CAS is a transaction too, whose ID is that of its value.
func (s *Sample) TxnID() uint64 { return s.Arg }

// SetTxnID sets [Sample.TxnID].
func (s *Sample) SetTxnID(id uint64) { s.Arg = id }

// A Revision is the position of a write in the server's order of all writes. Zero is unknown.
type Revision uint64

// Revision returns the revision in a sample of [Watches] or an [Election]:
//
//   - For a [Write] that succeeded, it is that of the write, and is stored in Result.
//   - For a [Receive], it is that of the change that the event reports, and is stored in Arg.
//   - For a rejected [Watch], the server has compacted the changes before it. It is stored in Arg.
//
// Other samples have none.
func (s *Sample) Revision() Revision {
	if column := s.revision(); column != nil {
		return Revision(*column)
	}
	return 0
}

// SetRevision sets [Sample.Revision], if the sample's Kind and Outcome admit one.
func (s *Sample) SetRevision(r Revision) {
	if column := s.revision(); column != nil {
		*column = uint64(r)
	}
}

// HasRevision reports whether the sample's Kind and Outcome admit a revision.
func (s *Sample) HasRevision() bool { return s.revision() != nil }

func (s *Sample) revision() *uint64 {
	switch {
	case s.OfWatcher():
		return &s.Arg
	case s.Kind == Write && s.Outcome == OK: // the Result of a failed write has its reason
		return &s.Result
	}
	return nil
}

// OfWatcher reports whether a sample of [Watches] is an event, or the start or failure of a stream.
func (s *Sample) OfWatcher() bool { return s.Kind == Receive || s.Kind == Watch }

// Through returns the revision up to which a watcher is current. After a [Receive], the server has no further event up
// to it. After a [Watch] that succeeded, the watcher has read the state at it, or at none if it is 0. It is stored in
// Expect.
func (s *Sample) Through() Revision { return Revision(s.Expect) }

// SetThrough sets [Sample.Through].
func (s *Sample) SetThrough(r Revision) { s.Expect = uint64(r) }

// WatchedKeys returns the number of keys that a [Watch] covers, which are those from 0. It is stored in Key.
func (s *Sample) WatchedKeys() uint64 { return s.Key }

// SetWatchedKeys sets [Sample.WatchedKeys].
func (s *Sample) SetWatchedKeys(n uint64) { s.Key = n }

// A Token is the fencing token of a contender in an [Election]. Zero is none. A token recurs if a contender has stopped
// working only until it could confirm its session.
type Token uint64

// Token returns the fencing token in a sample of an [Election]:
//
//   - For a [Campaign] or a [Resign], it is that of the contender, and is stored in Arg.
//   - For a [Write], it is the one that guards the write, or 0 if no contender sent it. It is stored in Expect.
//
// Other samples have none.
func (s *Sample) Token() Token {
	if column := s.token(); column != nil {
		return Token(*column)
	}
	return 0
}

// SetToken sets [Sample.Token], if the sample's Kind admits one.
func (s *Sample) SetToken(t Token) {
	if column := s.token(); column != nil {
		*column = uint64(t)
	}
}

func (s *Sample) token() *uint64 {
	switch s.Kind {
	case Campaign, Resign:
		return &s.Arg
	case Write:
		return &s.Expect
	}
	return nil
}

// Token returns the token that guards a [Write] in an [Election], which becomes its [Sample.Token].
func (op *Op) Token() Token { return Token(op.Expect) }

// SetToken sets [Op.Token].
func (op *Op) SetToken(t Token) { op.Expect = uint64(t) }

// IsGuarded reports whether the sample is a write that a contender sent under its fencing token.
func (s *Sample) IsGuarded() bool { return s.Kind == Write && s.Token() != 0 }

// Contender returns the number, from 1, of the contender that recorded a sample of the class [Contender]. It is stored
// in User.
func (s *Sample) Contender() uint32 { return s.User }

// SetContender sets [Sample.Contender].
func (s *Sample) SetContender(number uint32) { s.User = number }

// Label returns the position, from 1, of a request's label among those of its request log, or 0 if the log has no
// labels. It is stored in Key.
func (s *Sample) Label() uint64 { return s.Key }

// SetLabel sets [Sample.Label].
func (s *Sample) SetLabel(position uint64) { s.Key = position }

// Guess returns the position, from 1, of a request's method or label among those of its request log that may read or
// write. It is 0 if the request's Kind is known. It is stored in Expect.
func (s *Sample) Guess() uint64 { return s.Expect }

// SetGuess sets [Sample.Guess].
func (s *Sample) SetGuess(position uint64) { s.Expect = position }
