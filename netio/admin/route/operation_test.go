package route

import (
	"net/http"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/storage"
)

// TestAuditEntriesOfOperations checks that an entry names what a request refers to, and omits its contents.
func TestAuditEntriesOfOperations(t *testing.T) {
	user, room := grid.ID{1}, string(grid.AppendKey(nil, grid.StreamRoom, "lobby"))
	guild := string(grid.AppendKey(nil, grid.StreamGroup, string(user[:])))
	sword := storage.Object{Collection: "items", Key: "sword", Owner: user, Value: "{}"}
	for _, tc := range []struct {
		request        grid.Request
		target, detail string
	}{
		{&function.Request{Name: "reward", Payload: "secret"}, "reward", ""},
		{&storage.WriteRequest{Objects: []storage.Object{sword}}, "items/sword/" + user.String(), ""},
		{&chat.SendRequest{Key: room, Content: "secret"}, "lobby", ""},
		{&chat.SendRequest{Key: guild, Content: "secret"}, user.String(), ""},
		{&session.JoinRequest{User: user, Key: room, Hidden: true}, user.String() + "/lobby", ""},
		{&account.ShadowRequest{User: user, Shadowed: true}, user.String(), "shadowed=true"},
	} {
		c := &Call{Request: &http.Request{}}
		c.describeRequest(&grid.Op{}, tc.request)
		if c.entry.Target != tc.target || c.entry.Details != tc.detail {
			t.Errorf("%+v: target %q and details %q, want %q and %q", tc.request, c.entry.Target, c.entry.Details,
				tc.target, tc.detail)
		}
	}
}
