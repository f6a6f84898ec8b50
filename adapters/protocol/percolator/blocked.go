package percolator

import "slices"

// A blockedRequest is a read or a prewrite that waits for a lock.
type blockedRequest struct {
	*request
	since int
}

func (s *server) block(m *request, holder timestamp) {
	s.blocked[holder] = append(s.blocked[holder], blockedRequest{m, s.node.Now()})
}

// unblock resumes the requests that waited for a lock, before a new prewrite can take their keys.
func (s *server) unblock(holder timestamp) {
	waiting := s.blocked[holder]
	delete(s.blocked, holder)
	for _, m := range waiting {
		if p, ok := m.body.(*prewrite); ok {
			s.onPrewrite(m.request, p)
		} else {
			s.serve(m.request)
		}
	}
}

// dropExpired forgets the requests that have timed out. A lock stays for as long as its primary is unavailable.
func (s *server) dropExpired() {
	for holder, waiting := range s.blocked {
		expired := 0
		for ; expired < len(waiting) && s.node.Now()-waiting[expired].since >= s.callTicks(); expired++ {
			delete(s.running, waiting[expired].id)
		}
		s.blocked[holder] = slices.Delete(waiting, 0, expired)
	}
}
