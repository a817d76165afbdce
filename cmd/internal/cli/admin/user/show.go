package user

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/wallet"
)

// details is the output format of an account. The JSON names are stable.
type details struct {
	User        string         `json:"user"`
	Username    string         `json:"username"`
	DisplayName string         `json:"display_name"`
	Created     time.Time      `json:"created,omitzero"`
	Banned      bool           `json:"banned"`
	Shadowed    bool           `json:"shadowed"`
	Identities  []identity     `json:"identities"`
	Sessions    *int           `json:"sessions,omitempty"`
	Profile     *texts         `json:"profile,omitempty"`
	Wallet      wallet.Amounts `json:"wallet,omitempty"`
}

type identity struct {
	Provider string `json:"provider"`
	ID       string `json:"id"`
}

type texts struct {
	AvatarURL string `json:"avatar_url"`
	Language  string `json:"lang_tag"`
	Location  string `json:"location"`
	Timezone  string `json:"timezone"`
	Metadata  string `json:"metadata"`
}

func newFind() *cobra.Command {
	var o command
	cmd := &cobra.Command{
		Use: "find", Short: "Find a player", Long: "Find a player's account.",
		Example: "  throng admin user find ann\n" +
			"  throng admin user find device:4f1c2d3e-phone -o json",
	}
	o.setUp(cmd, func(cmd *cobra.Command, who *account.FindReply) error {
		v := viewOf(who)
		return o.Print(cmd, v, v.print)
	})
	return cmd
}

const showHelp = `Show a player's account, sessions, profile and wallet. In a cluster, profiles
and wallets need a database.`

func newShow() *cobra.Command {
	var o command
	cmd := &cobra.Command{
		Use: "show", Short: "Show a player's account, profile and wallet", Long: showHelp,
		Example: "  throng admin user show ann\n" +
			"  throng admin user show email:ann@example.com -o json",
	}
	o.setUp(cmd, func(cmd *cobra.Command, who *account.FindReply) error {
		v := viewOf(who)
		if err := o.add(cmd, v, who.User); err != nil {
			return err
		}
		return o.Print(cmd, v, v.print)
	})
	return cmd
}

func viewOf(who *account.FindReply) *details {
	v := &details{User: who.User.String(), Username: who.Username,
		DisplayName: who.DisplayName, Banned: who.Banned, Shadowed: who.Shadowed,
		Identities: []identity{}}
	if who.Created != 0 { // zero if there is no account
		v.Created = time.UnixMicro(who.Created).UTC()
	}
	for _, i := range who.Identities {
		v.Identities = append(v.Identities, identity(i))
	}
	return v
}

// add sets the player's session count in v. If the server has record tables, it also sets the
// player's wallet and profile.
func (o *command) add(cmd *cobra.Command, v *details, user grid.ID) error {
	list, err := adminclient.Call(cmd.Context(), &o.Client, session.List,
		&session.ListRequest{User: user})
	if err != nil {
		return err
	}
	count := len(list.Sessions)
	v.Sessions = &count
	has, err := adminclient.Call(cmd.Context(), &o.Client, wallet.Get,
		&wallet.GetRequest{User: user})
	if fault.CodeOf(err) == fault.FailedPrecondition {
		return nil
	}
	if err != nil {
		return err
	}
	v.Wallet = has.Amounts
	found, err := adminclient.Call(cmd.Context(), &o.Client, profile.Get,
		&profile.GetRequest{Users: []grid.ID{user}})
	if len(found.Users) > 0 {
		p := &found.Users[0].Profile
		v.Profile = &texts{p.AvatarURL, p.Language, p.Location, p.Timezone, p.Metadata}
	}
	return err
}

func (v *details) print(w io.Writer) error {
	t := cli.NewTable(w)
	fmt.Fprintf(t, "user\t%s\nusername\t%s\ndisplay name\t%s\ncreated\t%s\n", v.User,
		cli.Cell(v.Username), cli.Cell(v.DisplayName), v.Created.Format(time.RFC3339))
	fmt.Fprintf(t, "banned\t%s\nshadow ban\t%s\n", cli.Yes(v.Banned), cli.Yes(v.Shadowed))
	for _, i := range v.Identities {
		fmt.Fprintf(t, "logs in with\t%s\n", cli.Cell(i.Provider+":"+i.ID))
	}
	if v.Sessions != nil {
		fmt.Fprintf(t, "sessions\t%d\n", *v.Sessions)
	}
	if p := v.Profile; p != nil {
		for _, line := range [][2]string{{"avatar", p.AvatarURL},
			{"language", p.Language}, {"location", p.Location}, {"time zone", p.Timezone},
			{"metadata", p.Metadata}} {
			fmt.Fprintf(t, "%s\t%s\n", line[0], cli.Cell(line[1]))
		}
	}
	for _, currency := range slices.Sorted(maps.Keys(v.Wallet)) {
		fmt.Fprintf(t, "wallet: %s\t%d\n", cli.Cell(currency), v.Wallet[currency])
	}
	return t.Flush()
}
