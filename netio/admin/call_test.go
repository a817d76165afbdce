package admin

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/admin/route"
)

// echo replies to every operation with its request.
type echo struct {
	grid.Calls
	t *testing.T
}

func (e echo) Call(ctx context.Context, _ grid.Caller, _ grid.Kind, q grid.Request) ([]byte, error) {
	if _, limited := ctx.Deadline(); !limited {
		e.t.Error("the call has no deadline")
	}
	return q.Append(pack.AppendArray(nil, q.Fields())), nil
}

// Repeat accepts the audit log's entries.
func (echo) Repeat(context.Context, grid.Slot, grid.Kind, []byte) ([]byte, error) { return nil, nil }

// TestCall checks that /admin/call passes an operation's request, reply and errors through unchanged.
func TestCall(t *testing.T) {
	q := &leaderboard.InfoRequest{Board: "weekly"}
	array := string(q.Append(pack.AppendArray(nil, q.Fields())))
	s := started(t, func(o *Options) {
		o.Guard = guardOf(route.Env{Calls: echo{t: t}, Ops: []grid.Op{leaderboard.Info.Op}})
	})
	bearer := "Bearer " + token
	for _, c := range []struct {
		path, body, authorization string
		status                    int
		code                      string
	}{
		{"/admin/call?operation=board.info", array, bearer, 200, ""},
		{"/admin/call?operation=board.info", array, "", 401, "UNAUTHENTICATED"},
		{"/admin/call?operation=board.no", array, bearer, 501, "UNIMPLEMENTED"},
		{"/admin/call", array, bearer, 501, "UNIMPLEMENTED"},
		{"/admin/call?operation=board.info", "", bearer, 400, "INVALID_ARGUMENT"},
		{"/admin/call?operation=board.info", array[:3], bearer, 400, "INVALID_ARGUMENT"},
		{"/admin/call?operation=board.info", array + array, bearer, 400, "INVALID_ARGUMENT"},
		{"/admin/call?operation=board.info", `{"board": "weekly"}`, bearer, 400, "INVALID_ARGUMENT"},
		{"/admin/call?operation=board.info", strings.Repeat("x", BodyBytesMax+1), bearer, 400, "INVALID_ARGUMENT"},
	} {
		status, _, body := ask(t, s, http.MethodPost, c.path, c.body, c.authorization)
		if status != c.status || c.code == "" && body != array || c.code != "" && codeOf(t, body) != c.code {
			t.Errorf("%s with %.20q: %d %s", c.path, c.body, status, body)
		}
	}
	s = started(t, nil)
	status, _, body := ask(t, s, http.MethodPost, "/admin/call?operation=board.info", array, bearer)
	if status != 503 || codeOf(t, body) != "UNAVAILABLE" {
		t.Errorf("while the node starts: %d %s", status, body)
	}
}

// Any body that /admin/call accepts is encoded back to the same msgpack array.
func FuzzRequest(f *testing.F) {
	f.Add([]byte{0x90})
	f.Add([]byte("\x92\xa6weekly\x01"))
	f.Add([]byte("\xdd\xff\xff\xff\xff"))
	f.Fuzz(func(t *testing.T, b []byte) {
		q, err := readRequest(strings.NewReader(string(b)))
		if err != nil {
			return
		}
		in := pack.NewCursor(b)
		n := in.Array()
		if q.Fields() != n || string(q.Append(nil)) != string(in.Rest()) {
			t.Errorf("%x is read as %d fields: %x", b, q.Fields(), q.Append(nil))
		}
	})
}
