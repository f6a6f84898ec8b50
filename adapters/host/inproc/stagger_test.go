package inproc

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/link"
	"nines/internal/eventloop"
)

func TestStaggeredBroadcast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		names := []string{"n1", "n2", "n3", "n4"}
		fabric, err := link.New(link.Config{Nodes: names})
		if err != nil {
			t.Fatal(err)
		}
		defer fabric.Close()
		type arrival struct {
			node    string
			payload any
			after   time.Duration
		}
		var turns eventloop.Stagger
		began, arrivals, ports := time.Now(), make(chan arrival, 10), map[string]endpoint{}
		for _, name := range names {
			if ports[name], err = (&Cluster{fabric: fabric}).attach(&node{name: name, turn: turns.NewTurn()}); err != nil {
				t.Fatal(err)
			}
			ports[name].Handle(func(_ string, payload any) { arrivals <- arrival{name, payload, time.Since(began)} })
		}
		for payload := range 2 {
			for _, to := range names[1:] {
				ports["n1"].Send(to, payload, 1)
			}
		}
		ports["n4"].Detach()
		time.Sleep(time.Second)
		var got []arrival
		for len(arrivals) > 0 {
			got = append(got, <-arrivals)
		}
		want := []arrival{{"n2", 0, 0}, {"n2", 1, 0}, {"n3", 0, time.Microsecond}, {"n3", 1, time.Microsecond}}
		if !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
}
