package server_test

import (
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/hosted"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/netio/client"
)

// TestNakamaSocketObeysHostedLimit checks that Nakama's API gives no way around a hosted match's limit.
func TestNakamaSocketObeysHostedLimit(t *testing.T) {
	ctx := t.Context()
	addr, _ := program.Start(t, t.TempDir())
	host, err := program.Dial(ctx, addr, client.Options{Credential: client.Custom("custom-host")})
	program.Must(t, err)
	defer host.Close()
	created, err := host.HostedCreate(ctx, hosted.CreateRequest{Limit: 2, Code: "ABCD"})
	program.Must(t, err)
	game, err := host.JoinMatch(ctx, created.ID)
	program.Must(t, err)

	ann := openSocket(t, addr, "token="+program.Login(t, addr, "custom-ann"))
	bob := openSocket(t, addr, "token="+program.Login(t, addr, "custom-bob"))
	join := `{"cid":"1","match_join":{"match_id":"` + match.Name(created.ID) + `"}}`
	ann.hears(join, `"cid":"1"`, `"self"`)
	bob.hears(join, `"cid":"1"`, `"error"`, "full")
	bob.hears(`{"cid":"2","match_create":{"name":"ABCD"}}`, `"cid":"2"`, `"size":1`) // another match
	program.Must(t, game.Send(ctx, 7, []byte("x")))
	ann.until(`"op_code":"7"`)
}
