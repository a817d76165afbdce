package golang

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/backend"
)

func TestOversizedBroadcastIsLogged(t *testing.T) {
	var setting string
	d := dispatcher{node: &backend.Node{NoteError: func(err error) error {
		setting = fault.Of(err).Setting
		return err
	}}}
	err := d.BroadcastMessage(1, make([]byte, grid.DataBytesDefault+1), nil, nil, true)
	if err == nil || setting != "match_data_bytes_max" {
		t.Errorf("got %v, logged with the setting %q", err, setting)
	}
}
