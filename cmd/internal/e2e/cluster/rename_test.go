package cluster_test

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// TestRenameReachesBoardsAfterACrash kills all nodes as soon as a rename is acknowledged.
func TestRenameReachesBoardsAfterACrash(t *testing.T) {
	ctx := t.Context()
	c := program.StartCluster(t, program.Options{Flags: []string{"--shards", "3"}})
	dial := func(as client.Credential) *client.Client {
		p, err := program.Dial(ctx, strings.Join(c.Addrs(), ","),
			client.Options{Credential: as, Patience: program.Patience})
		program.Must(t, err)
		t.Cleanup(func() { p.Close() })
		return p
	}
	player := dial(client.Custom("renamed-player"))
	program.Must(t, second(dial(client.ServerKey(c.Key)).CreateBoard(ctx, leaderboard.CreateRequest{Board: "weekly"})))
	program.Must(t, second(player.Submit(ctx, leaderboard.SubmitRequest{Board: "weekly", Score: 1})))
	program.Must(t, player.Rename(ctx, player.User(), "polite"))
	c.Kill()

	program.Must(t, c.Start(ctx))
	reader := dial(client.ServerKey(c.Key))
	program.Eventually(t, "the score has the new name", func() bool {
		page, _ := reader.Page(ctx, leaderboard.PageRequest{Board: "weekly", Limit: 1})
		return len(page.Records) == 1 && page.Records[0].Username == "polite"
	})
}
