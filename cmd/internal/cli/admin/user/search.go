package user

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

const searchHelp = `Search for players by a part of a username or display name,
ignoring case and accents. The text can also be a whole e-mail address, user id,
device id, custom id, social login id or purchase transaction id.`

func newSearch() *cobra.Command {
	var q game.PlayerSearchRequest
	cmd := &cobra.Command{Use: "search TEXT", Short: "Search for players", Long: searchHelp,
		Args:    cli.Args(1, "give one text to search for"),
		Example: "  throng admin user search an\n  throng admin user search ann@example.com"}
	adminclient.AddPage(cmd, &q.Page)
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (game.PlayerList, error) {
			q.Query = args[0]
			list, err := adminclient.Send(cmd.Context(), t, game.SearchPlayers, &q)
			if err == nil && len(list.Players) == 0 && list.Cursor == "" {
				cli.NoteNoMatch(cmd, "players")
			}
			return list, err
		}, printPlayers)
}

func printPlayers(w io.Writer, list game.PlayerList) {
	fmt.Fprintln(w, "USER\tUSERNAME\tDISPLAY NAME\tBANNED\tFOUND BY")
	for _, p := range list.Players {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", p.User, cli.Cell(p.Username),
			cli.Cell(p.DisplayName), cli.Yes(p.Banned), p.Matched)
	}
	adminclient.PrintNext(w, list.Cursor)
}

// ID returns the user id that a PLAYER argument identifies. The id need not have an account.
func ID(cmd *cobra.Command, t *adminclient.Client, text string) (route.ID, error) {
	if text == "" {
		return route.ID{}, exit.Usagef("the player must not be empty")
	}
	if id := requestOf(text).User; id != (grid.ID{}) && strings.HasPrefix(text, byID) {
		return route.ID(id), nil // an API key may not have the scopes for a lookup
	}
	who, err := Find(cmd, *t, text)
	if err != nil {
		return route.ID{}, err
	}
	return route.ID(who.User), nil
}
