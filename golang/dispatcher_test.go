package golang

import (
	"testing"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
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

// broadcastCounter counts the messages that go to everyone.
type broadcastCounter struct {
	authoritative.Dispatcher
	count int
}

func (c *broadcastCounter) Broadcast(_ match.DataEvent, to []grid.SessionID) {
	if to == nil {
		c.count++
	}
}

func TestMissingRecipientsAreNotEveryone(t *testing.T) {
	var broadcasts broadcastCounter
	d := &dispatcher{to: &broadcasts, inside: true,
		node: &backend.Node{NoteError: func(err error) error { return err }}}
	var departed runtime.Presence
	if SendMessage(d, "cards", 1, departed) == nil {
		t.Error("a nil presence is accepted")
	}
	for _, err := range []error{
		SendMessage(d, "cards", 1, []runtime.Presence{}...),
		SendMessageTo(d, nil, "cards", 1),
		d.BroadcastMessage(1, nil, []runtime.Presence{}, nil, true),
	} {
		if err != nil {
			t.Error(err)
		}
	}
	if broadcasts.count != 0 {
		t.Fatalf("%d private messages went to everyone", broadcasts.count)
	}
	if err := SendMessage(d, "start", nil); err != nil || broadcasts.count != 1 {
		t.Errorf("got %d broadcasts and %v, want one", broadcasts.count, err)
	}
}
