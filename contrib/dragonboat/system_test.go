package dragonboat

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"nines/adapters/adaptertest"
	"nines/adapters/replica"
)

func TestMain(m *testing.M) {
	adaptertest.TakeTurns()
	m.Run()
}

func TestConformance(t *testing.T) { adaptertest.Run(t, adaptertest.Of(t, System())) }

func TestLinkFaults(t *testing.T) { adaptertest.LinkFaults(t, adaptertest.Of(t, System())) }

func TestWrongSettingIsNamed(t *testing.T) {
	if _, err := System().With(map[string]string{"prevote": "maybe"}); err == nil || !strings.Contains(err.Error(), "prevote") {
		t.Errorf("got %v", err)
	}
}

func TestDeparturesAreDocumented(t *testing.T) {
	page, err := os.ReadFile("README.md")
	must(t, err)
	timing := replica.Timing{Heartbeat: 100 * time.Millisecond, Election: time.Second}
	for _, d := range defaultSettings().departures(timing, replica.Batch{SnapshotEvery: 10000, Trailing: 5000}) {
		if row := fmt.Sprintf("\n| `%s` | %s | %s |", d.Option, d.Value, d.Default); !strings.Contains(string(page), row) {
			t.Errorf("the page lacks the row%s", row)
		}
	}
}
