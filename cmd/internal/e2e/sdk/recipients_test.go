package sdk_test

import (
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// The Go SDK's own tests cover its empty lists.
func TestAnEmptyListOfRecipientsReachesNobody(t *testing.T) { testNoRecipients(t, gameSDKs) }

func testNoRecipients(t *testing.T, with []sdk) {
	addr := program.Serve(t, t.TempDir(), "--log-level", "error")
	each(t, with, func(t *testing.T, d *driver) {
		sender, other := d.connect(t, addr), d.connect(t, addr)
		other.do("join", "match", sender.do("join", "match", "", ""), "")
		sender.gets("true", "sendToNobody", "match", "1", "private")
		sender.do("send", "match", "2", "public")
		other.sees("match data ", "2 public")
	})
}
