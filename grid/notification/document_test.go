package notification

import (
	"testing"

	"github.com/thronggrid/throng/grid"
)

// FuzzDocument checks that decoding never panics, and that decoded documents survive an encoding round trip.
func FuzzDocument(f *testing.F) {
	f.Add(FriendRequest(grid.ID{1}, "ann").appendDocument(nil))
	f.Add([]byte{0x81, 0xa1, 'x', 0xc0})
	f.Fuzz(func(t *testing.T, doc []byte) {
		var n, again Notification
		if n.decodeDocument(doc) != nil {
			return
		}
		if err := again.decodeDocument(n.appendDocument(nil)); err != nil || again != n {
			t.Errorf("%+v comes back as %+v, %v", n, again, err)
		}
	})
}
