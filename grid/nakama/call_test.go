package nakama

import "testing"

func TestScriptsKeepTheirOwnHeaders(t *testing.T) {
	var c Call
	c.Peer.Header = map[string][]string{"Authorization": {"ann"}}
	kept := c.CallerWithPeer().Peer
	if c.Peer.Header["Authorization"] = []string{"bob"}; kept.Header["Authorization"][0] != "ann" {
		t.Error("a script can see the headers of a later request")
	}
}
