package database

// NameKeys sets the text before each key. The name of the table does not change.
func (s *nodes) NameKeys(start func(key uint64) string) { s.keyStart = start }

// start returns the text before the prefix of a key.
func (t Table) start(key uint64) string {
	if t.keyStart == nil {
		return ""
	}
	return t.keyStart(key)
}
