package raftshard

import "testing"

func TestEachRelayedMessageIsAdmittedOnce(t *testing.T) {
	var s relaySource
	for i, c := range []struct {
		term, seq uint64
		want      bool
	}{
		{1, 2, true}, {1, 2, false}, {1, 1, true}, {1, 3, true}, {1, 1, false},
		{1, 100, true}, {1, 3, false}, {2, 1, true}, {1, 101, false}, {2, 1, false},
	} {
		if got := s.admit(relayID{c.term, c.seq}); got != c.want {
			t.Errorf("message %d (term %d, number %d): admitted is %t", i, c.term, c.seq, got)
		}
	}
}
