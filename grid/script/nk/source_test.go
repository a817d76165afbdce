package nk

import (
	"testing"

	"github.com/thronggrid/throng/grid/purchase"
)

func TestAnRPCIsNeverTheSourceOfAnotherFunction(t *testing.T) {
	for _, other := range []Key{{Mode: "cron", Name: "daily"}, {Mode: "match", Name: "race"}, {Mode: "startup"},
		{Mode: NotificationMode(purchase.Google, false)}, {Mode: RPC, Name: "cron:daily"}} {
		rpc := Key{Mode: RPC, Name: other.Function()}
		if rpc.Function() == other.Function() {
			t.Errorf("%+v and %+v both are %q", rpc, other, other.Function())
		}
	}
	for _, name := range []string{"daily", "match", "shop:buy"} {
		if got := (Key{Mode: RPC, Name: name}).Function(); got != name {
			t.Errorf("the RPC %q is %q", name, got)
		}
	}
}
