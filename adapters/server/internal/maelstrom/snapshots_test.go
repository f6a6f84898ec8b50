package maelstrom

import "testing"

func TestCarriesSnapshot(t *testing.T) {
	for body, want := range map[string]bool{
		`{"type":"install_snapshot","data":{"1":2}}`:                  true,
		`{"type":"raft","msg":{"type":"MsgSnap"}}`:                    true,
		`{"type":"raft","msg":{"InstallSnapshot":{"index":7}}}`:       true,
		`{"type":"promise_ok","snapshot":"AAEC"}`:                     true,
		`{"type":"append","SNAPSHOT":[[1,2]]}`:                        true,
		`{"type":"install_snapshot_res","term":2}`:                    false,
		`{"type":"append","snapshot_index":40,"needs_snapshot":true}`: false,
		`{"type":"append","snapshot":null}`:                           false,
		`{"type":"append","snapshot":{"data":"","meta":{"index":0}}}`: false,
		`{"type":"error","text":"busy with a snapshot"}`:              false,
	} {
		if got := carriesSnapshot([]byte(`{"src":"n1","dest":"n2","body":` + body + `}`)); got != want {
			t.Errorf("%s: got %v", body, got)
		}
	}
}
