package server_test

import (
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/server"
)

// A trial finds this method through an interface, so the compiler would not notice its absence.
var _ interface{ StatusTime(string) time.Time } = (*server.Cluster)(nil)

// The time of a status is the time of the poll, not of the call.
func TestStatusTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newFakeHosted()
		c, _ := hosted(t, k, k)
		synctest.Wait()
		polled := c.StatusTime("n1")
		time.Sleep(time.Millisecond)
		if got := c.StatusTime("n1"); !got.Equal(polled) {
			t.Errorf("the time changed from %v to %v between two polls", polled, got)
		}
		now := time.Now()
		time.Sleep(server.Age)
		if got := c.StatusTime("n1"); !got.After(now) {
			t.Errorf("the time is %v after further polls, want one after %v", got, now)
		}
		if got := c.StatusTime("n9"); !got.IsZero() {
			t.Errorf("an unknown node has the time %v", got)
		}
	})
}
