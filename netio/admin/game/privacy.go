package game

import (
	"context"
	"net/http"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/admin/game/export"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes that export, delete and restore a player's data. They accept a user id without an
// account, because data can be written for a player after the deletion.
var (
	ExportPlayer = route.Download(route.Spec{Name: "player.export",
		Pattern: "GET /admin/players/export", Doc: "Export all of a player's data",
		Scope: route.PlayersExport, Export: true, Slow: true}, exportPlayer)
	DeletePlayer = route.New(route.Spec{Name: "player.delete",
		Pattern: "POST /admin/players/delete", Doc: "Delete a player and their data",
		Scope: route.PlayersDelete, Changes: true, Slow: true}, deletePlayer)
	ImportPlayer = route.New(route.Spec{Name: "player.import",
		Pattern: "POST /admin/players/import", Doc: "Restore a player from an export",
		Scope: route.PlayersLink, Changes: true, Slow: true,
		BodyBytes: exportBytesMax}, importPlayer)
	PreviewImport = route.New(route.Spec{Name: "player.import_preview",
		Pattern: "POST /admin/players/import/preview", Doc: "List what restoring a player changes",
		Scope: route.PlayersLink, Export: true, Slow: true,
		BodyBytes: exportBytesMax}, previewImport)

	privacyRoutes = route.List(ExportPlayer, DeletePlayer, ImportPlayer, PreviewImport)
)

// exportBytesMax limits an imported file, which can have each stored value twice.
const exportBytesMax = 80 << 20

// exportPageTimeout limits the time to read and send one page of an export. The whole export has no
// time limit, because it must be complete.
const exportPageTimeout = 30 * time.Second

// sourceOf returns a source that runs operations on this node, within the request's time limit.
func sourceOf(c *route.Call) export.Source {
	return func(op *grid.Op, q grid.Request) ([]byte, error) {
		return c.Calls.Call(c, grid.Caller{Server: true}, op.Kind, q)
	}
}

// requireAllData refuses staff who may not read some part of an export.
func requireAllData(c *route.Call) error {
	for _, s := range []route.Scope{route.PlayersRead, route.PrivateRead, route.WalletsRead,
		route.StorageRead, route.BoardsRead, route.SocialRead, route.MatchesRead, route.ReportsRead,
	} {
		if !c.Actor.Sees(s) {
			return c.Require(s)
		}
	}
	return nil
}

func exportPlayer(c *route.Call, q *PlayerRequest) error {
	if err := requireAllData(c); err != nil {
		return err
	}
	who, err := route.Do(c, account.Find, &account.FindRequest{User: grid.ID(q.User)})
	if err != nil && fault.CodeOf(err) != fault.NotFound {
		return err
	}
	who.User = grid.ID(q.User)
	c.Detail("player", who.Username)
	source := func(op *grid.Op, q grid.Request) ([]byte, error) {
		deadline := time.Now().Add(exportPageTimeout)
		ctx, cancel := context.WithDeadline(c.Request.Context(), deadline)
		defer cancel()
		// If the deadline cannot be extended, the server's write timeout applies.
		_ = http.NewResponseController(c.Writer).SetWriteDeadline(deadline)
		return c.Calls.Call(ctx, grid.Caller{Server: true}, op.Kind, q)
	}
	backlog := purchase.Backlog{Services: &grid.Services{Records: c.Records}}
	waiting := func(p *purchase.Purchase) ([]*purchase.Notification, error) {
		ctx, cancel := context.WithTimeout(c.Request.Context(), exportPageTimeout)
		defer cancel()
		return backlog.Callbacks(ctx, p)
	}
	file := c.Attach(q.User.String()+".json", "application/json")
	return export.Write(file, source, waiting, &who)
}

func deletePlayer(c *route.Call, q *PlayerRequest) (route.Empty, error) {
	_, err := affected(c, q.User)
	if fault.CodeOf(err) == fault.NotFound { // an earlier attempt may have left data behind
		c.Detail("account", "absent")
		err = nil
	}
	if err == nil {
		_, err = route.Do(c, account.Delete, &account.DeleteRequest{User: grid.ID(q.User)})
	}
	return route.Empty{}, err
}
