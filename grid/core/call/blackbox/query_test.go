package call_test

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
)

// FuzzReplyRoundTrip checks that a decoded message survives being encoded again.
func FuzzReplyRoundTrip(f *testing.F) {
	f.Add(call.AppendUserQuery(nil, call.UserQuery{User: grid.ID{1}}))
	f.Add([]byte{0x91, 0xc3})
	f.Fuzz(func(t *testing.T, b []byte) {
		_, _ = call.Reply[call.PageQuery](b, nil)
		_, _ = call.Reply[call.BoolReply](b, nil)
		if q, err := call.Reply[call.UserQuery](b, nil); err == nil {
			if again, err := call.Reply[call.UserQuery](call.AppendUserQuery(nil, q), nil); again != q || err != nil {
				t.Errorf("%x decodes as %v, then as %v, %v", b, q, again, err)
			}
		}
	})
}
