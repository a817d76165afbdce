// Package user implements "throng admin user", which manages players through any node.
package user

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/game/export"
	"github.com/thronggrid/throng/netio/admin/route"
)

const help = `Manage players on a running server. You can connect to any node.

Identify a player by user id, by username, or by a login identity: custom:ID,
device:ID, email:ADDRESS or jwt:SUBJECT. For one of the game's own providers,
put game- before its name in lower case, as in game-discord:ID. If a username
looks like an id, write name:NAME for the username or id:ID for the user id.`

// New returns the user command group.
func New() *cobra.Command {
	group := cli.Group("user", "Find, mute, ban, export and delete players", help)
	group.Example = `  throng admin user show ann
  throng admin user ban email:ann@example.com`
	group.AddCommand(newFind(), newShow(), newBan(), newUnban(), newShadow(), newExport(),
		newDelete(), newSearch(), newMute(), newMoveLogin(), newImport())
	return group
}

type command struct {
	adminclient.Command
	// If leftovers is set, the command accepts a user id without an account, such as a deleted
	// player's.
	leftovers bool
}

// setUp makes cmd take a player as its only argument and pass the player's account to the callback.
func (o *command) setUp(
	cmd *cobra.Command, run func(cmd *cobra.Command, who *account.FindReply) error,
) {
	cmd.Use += " PLAYER"
	cmd.Args = func(_ *cobra.Command, args []string) error {
		if len(args) != 1 || args[0] == "" {
			return exit.Usagef(
				"want one player: a user id, a username, or a login such as email:ADDRESS")
		}
		return nil
	}
	o.Join(cmd, func(cmd *cobra.Command, args []string) error {
		who, err := o.find(cmd, args[0])
		if err != nil {
			return err
		}
		return run(cmd, who)
	})
}

// changed confirms a change to a player's account, by printing a message or, with -o json, the
// account.
func (o *command) changed(cmd *cobra.Command, who *account.FindReply, what string) error {
	if o.JSON() {
		return cli.PrintJSON(cmd.OutOrStdout(), export.NewAccount(who))
	}
	_, err := fmt.Fprintf(cmd.OutOrStdout(), "%s (%s) %s\n",
		cli.Quote(who.Username), who.User, what)
	return err
}

func playerRequest(who *account.FindReply) *game.PlayerRequest {
	return &game.PlayerRequest{User: route.ID(who.User)}
}

// These prefixes force an argument to be read as a username or as a user id.
const (
	byName = "name:"
	byID   = "id:"
)

// find looks up the account that a PLAYER argument identifies.
func (o *command) find(cmd *cobra.Command, text string) (*account.FindReply, error) {
	r := requestOf(text)
	found, err := o.ask(cmd, r)
	if r.Name != text && !strings.HasPrefix(text, byID) {
		// A player can choose a username that looks like another player's id, or like name:NAME.
		named, unread := o.ask(cmd, &account.FindRequest{Name: text})
		if named != nil && (found == nil || named.User != found.User) {
			return nil, ambiguousPlayer(text, named, found)
		} else if code := fault.CodeOf(unread); unread != nil && code != fault.NotFound &&
			code != fault.InvalidArgument {
			return nil, unread
		}
	}
	if o.leftovers && r.User != (grid.ID{}) && fault.CodeOf(err) == fault.NotFound {
		return &account.FindReply{User: r.User}, nil
	}
	if fault.CodeOf(err) == fault.NotFound {
		return nil, fmt.Errorf("there is no player %s: usernames are case-sensitive, and logins "+
			"are written as email:ADDRESS, custom:ID, device:ID or jwt:SUBJECT",
			cli.Quote(text))
	}
	return found, err
}

// Find looks up the player that a command-line argument identifies. A user id need not have an
// account.
func Find(cmd *cobra.Command, c adminclient.Client, text string) (*account.FindReply, error) {
	o := command{Client: c, leftovers: true}
	return o.find(cmd, text)
}

// ambiguousPlayer returns the error for an argument that looks like an id but is also a username.
// The first account has that username. The second has that id, and is nil if no player does.
func ambiguousPlayer(text string, named, other *account.FindReply) error {
	says := fmt.Sprintf("%s is a player's username: write %s to select that player",
		cli.Quote(text), cli.Quote(byName+text))
	if other != nil {
		says += fmt.Sprintf(", or %s%s for the player with that id", byID, other.User)
	}
	return errors.New(says)
}

// requestOf parses a PLAYER argument.
func requestOf(text string) *account.FindRequest {
	if name, is := strings.CutPrefix(text, byName); is && name != "" {
		return &account.FindRequest{Name: name}
	}
	if user, err := grid.ParseID(strings.ToLower(strings.TrimPrefix(text, byID))); err == nil {
		return &account.FindRequest{User: user}
	}
	provider, id, is := strings.Cut(text, ":")
	if is && id != "" && account.Known(provider) {
		return &account.FindRequest{Identity: account.Identity{Provider: provider, ID: id}}
	}
	return &account.FindRequest{Name: text}
}

func (o *command) ask(
	cmd *cobra.Command, r *account.FindRequest,
) (*account.FindReply, error) {
	found, err := lookUp(cmd.Context(), &o.Client, r)
	if err != nil {
		return nil, err
	}
	return &found, nil
}
