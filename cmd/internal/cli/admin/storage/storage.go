// Package storage implements "throng admin storage", which lists and edits storage objects.
package storage

import (
	"cmp"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/user"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

const help = `List, read, write and delete storage objects, regardless of their permissions.

Name an object's owner with --user, in any form that 'throng admin user' accepts,
or use --global for an object without an owner. With -o json, an object's value
is a string, so that large numbers in it stay exact.`

// New returns the storage command group.
func New() *cobra.Command {
	group := cli.Group("storage", "List and edit storage objects", help)
	group.Example = listExample
	group.AddCommand(newCollections(), newList(), newGet(), newPut(), newDelete(), newImport())
	return group
}

// ownerFlags selects a player's objects or the global objects.
type ownerFlags struct {
	player string
	global bool
}

func addOwner(cmd *cobra.Command) *ownerFlags {
	o := new(ownerFlags)
	cmd.Flags().StringVar(&o.player, "user", "", "the `player` who is the owner")
	cmd.Flags().BoolVar(&o.global, "global", false, "select objects without an owner")
	return o
}

var errOwner = exit.Usagef("give either --user or --global")

// id returns the owner's id, which is zero for global objects. It is nil if neither flag is set.
func (o *ownerFlags) id(cmd *cobra.Command, t *adminclient.Client) (*route.ID, error) {
	switch named := cmd.Flags().Changed("user"); {
	case named && o.global:
		return nil, errOwner
	case named:
		id, err := user.ID(cmd, t, o.player)
		return &id, err
	case o.global:
		return new(route.ID), nil
	}
	return nil, nil
}

func newCollections() *cobra.Command {
	var q game.CollectionsRequest
	cmd := &cobra.Command{Use: "collections", Short: "List storage collections",
		Long:    "List the collections that have at least one object.",
		Example: "  throng admin storage collections"}
	cmd.Flags().StringVar(&q.Prefix, "prefix", "", "`text` with which the names begin")
	adminclient.AddPage(cmd, &q.Page)
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) (game.CollectionList, error) {
			list, err := adminclient.Send(cmd.Context(), t, game.ListCollections, &q)
			if err == nil && len(list.Collections) == 0 && list.Cursor == "" {
				cli.NoteNoMatch(cmd, "collections", "prefix")
			}
			return list, err
		}, func(w io.Writer, list game.CollectionList) {
			for _, name := range list.Collections {
				fmt.Fprintln(w, cli.Cell(name))
			}
			adminclient.PrintNext(w, list.Cursor)
		})
}

const listExample = `  throng admin storage list --user ann
  throng admin storage list --collection inventory -o json`

func newList() *cobra.Command {
	var q game.ObjectsRequest
	cmd := &cobra.Command{Use: "list", Short: "List storage objects", Example: listExample,
		Long: "List storage objects, ordered by owner, collection and key."}
	owner := addOwner(cmd)
	cmd.Flags().StringVar(&q.Collection, "collection", "", "`name` of the collection")
	cmd.Flags().StringVar(&q.KeyPrefix, "key-prefix", "",
		"`text` with which the keys begin; needs a collection and an owner")
	adminclient.AddPage(cmd, &q.Page)
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) (r game.ObjectList, err error) {
			if q.Owner, err = owner.id(cmd, t); err != nil {
				return r, err
			}
			list, err := adminclient.Send(cmd.Context(), t, game.ListObjects, &q)
			if err == nil && len(list.Objects) == 0 && list.Cursor == "" {
				cli.NoteNoMatch(cmd, "objects", "user", "collection", "key-prefix")
			}
			return list, err
		}, printList)
}

func printList(w io.Writer, list game.ObjectList) {
	fmt.Fprintln(w, "OWNER\tCOLLECTION\tKEY\tREAD\tWRITE\tBYTES\tUPDATED\tVERSION")
	for _, o := range list.Objects {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%d\t%s\t%s\n", ownerName(&o), cli.Cell(o.Collection),
			cli.Cell(o.Key), o.Read, o.Write, len(o.Value), o.Updated.Format(time.RFC3339),
			cli.Cell(o.Version))
	}
	adminclient.PrintNext(w, list.Cursor)
}

func ownerName(o *game.StoredObject) string {
	if o.Owner == (route.ID{}) {
		return "(global)"
	}
	return cli.Cell(cmp.Or(o.Username, o.Owner.String()))
}
