// Package wipe implements "throng admin wipe", which empties a development server.
package wipe

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

// thingsMax keeps the command from emptying a live game by mistake.
const thingsMax = 10_000

const help = `Delete all storage objects, groups, boards (including tournaments) or players
from a development server. Name these kinds, or "all". A player's data is deleted
with the player.

The command counts first, and asks for confirmation. It refuses a server with
more than 10,000 players, or as many things of a named kind. Staff, keys, gifts,
purchases, modules and the audit log stay.`

// kinds lists what can be deleted, with the owners last.
var kinds = []string{"storage", "groups", "boards", "players"}

// New returns the wipe command.
func New() *cobra.Command {
	cmd := &cobra.Command{Use: "wipe KIND...", Short: "Delete all data from a development server",
		Long: help, ValidArgs: append([]string{"all"}, kinds...),
		Example: "  throng admin wipe storage\n  throng admin wipe all --yes"}
	cmd.Args = func(_ *cobra.Command, args []string) error {
		if len(args) == 0 || cobra.OnlyValidArgs(cmd, args) != nil {
			return exit.Usagef("name some of: %s", strings.Join(cmd.ValidArgs, ", "))
		}
		return nil
	}
	sure := cmd.Flags().Bool("yes", false, "skip the confirmation prompt")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (map[string]int, error) {
			return (&wiper{cmd: cmd, client: t}).run(args, *sure)
		}, func(w io.Writer, counts map[string]int) { fmt.Fprintln(w, "deleted", summary(counts)) })
}

func summary(counts map[string]int) string {
	var parts []string
	for _, kind := range kinds {
		if n, named := counts[kind]; named {
			parts = append(parts, fmt.Sprint(kind, ": ", n))
		}
	}
	return strings.Join(parts, ", ")
}

type wiper struct {
	cmd    *cobra.Command
	client *adminclient.Client
}

// A deletion deletes one thing.
type deletion func() error

func (w *wiper) run(names []string, sure bool) (map[string]int, error) {
	var all []deletion
	counts := map[string]int{}
	for _, kind := range kinds {
		named := slices.Contains(names, kind) || slices.Contains(names, "all")
		var found []deletion
		for page := (route.Page{Limit: route.PageMax}); named || kind == "players"; {
			some, next, err := w.list(kind, page)
			if found, page.Cursor = append(found, some...), next; err != nil {
				return nil, err
			} else if len(found) > thingsMax {
				return nil, fmt.Errorf("nothing was deleted: %s has more than %d entries, so this "+
					"does not look like a development server", kind, thingsMax)
			} else if next == "" {
				break
			}
		}
		if named {
			all, counts[kind] = append(all, found...), len(found)
		}
	}
	if !sure {
		if err := cli.Confirm(w.cmd, "Permanently delete "+summary(counts)+"?"); err != nil {
			return nil, err
		}
	}
	for i, remove := range all {
		if err := remove(); err != nil && fault.CodeOf(err) != fault.NotFound {
			return nil, fmt.Errorf("after %d of %d deletions: %w", i, len(all), err)
		}
	}
	return counts, nil
}

// list returns the deletions for a page of things, and the next page's cursor.
func (w *wiper) list(kind string, p route.Page) (all []deletion, next string, _ error) {
	ctx, t := w.cmd.Context(), w.client
	switch kind {
	case "storage":
		r, err := adminclient.Send(ctx, t, game.ListObjects, &game.ObjectsRequest{Page: p})
		for _, o := range r.Objects {
			all = append(all, func() error { return w.deleteObject(o.ObjectName) })
		}
		return all, r.Cursor, err
	case "groups":
		r, err := adminclient.Send(ctx, t, game.SearchGroups, &game.GroupSearchRequest{Page: p})
		for _, g := range r.Groups {
			all = append(all, deleter(w, game.DeleteGroup, game.GroupRequest{Group: g.ID}))
		}
		return all, r.Cursor, err
	case "players":
		r, err := adminclient.Send(ctx, t, game.SearchPlayers, &game.PlayerSearchRequest{Page: p})
		for _, x := range r.Players {
			all = append(all, deleter(w, game.DeletePlayer, game.PlayerRequest{User: x.User}))
		}
		return all, r.Cursor, err
	}
	r, err := adminclient.Send(ctx, t, game.ListBoards, &game.BoardsRequest{Page: p})
	for _, b := range r.Boards {
		all = append(all, deleter(w, game.DeleteBoard, b.BoardRequest))
	}
	return all, r.Cursor, err
}

// deleteObject deletes the current version, because the object may have changed since the count.
func (w *wiper) deleteObject(name game.ObjectName) error {
	o, err := adminclient.Send(w.cmd.Context(), w.client, game.GetObject, &name)
	if err != nil {
		return err
	}
	q := game.DeleteObjectRequest{ObjectName: name, Version: o.Version}
	return deleter(w, game.DeleteObject, q)()
}

func deleter[Q any](w *wiper, to route.Typed[Q, route.Empty], q Q) deletion {
	return func() error {
		_, err := adminclient.Send(w.cmd.Context(), w.client, to, &q)
		return err
	}
}
