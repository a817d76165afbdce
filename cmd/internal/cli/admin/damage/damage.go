// Package damage implements "throng admin damage", which finds and undoes the writes of faulty
// server code. The commands keep no state, and are safe to repeat.
package damage

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

const listHelp = `Count the ledger entries, objects and scores that match, by function and version.
Also list the gifts that the selected code has sent, and whether they still pay.

Server code's writes and deletions are recorded for a week. The command warns if
that record has a gap; an object is then found only by its last write.
With --out, it also writes the players to a file for 'throng admin damage
restore' or 'throng admin gift send'.`

// New returns the command group.
func New() *cobra.Command {
	group := cli.Group("damage", "Find and undo the writes of a bad deploy",
		"Find the players that faulty server code has affected, and repair their data.")
	group.Example = "  throng admin damage list --version 7"
	group.AddCommand(newList(), newReverse(), newRestore(), newReport())
	return group
}

type search = route.Typed[game.FindRequest, game.FoundWrites]

// find passes the matching writes of one table to each, ordered by player.
func find(
	ctx context.Context, t *adminclient.Client, in search, f game.WriteFilter,
	each func(game.FoundWrite),
) error {
	for q := (game.FindRequest{WriteFilter: f}); ; {
		page, err := adminclient.Resend(ctx, t, in, &q)
		for _, w := range page.Writes {
			each(w)
		}
		if q.Cursor = page.Cursor; err != nil || q.Cursor == "" {
			return err
		}
	}
}

// readPlayers returns the players in a file, and warns of the rows that name no account.
func readPlayers(cmd *cobra.Command, t *adminclient.Client, path string) ([]route.ID, error) {
	file, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	r, err := adminclient.Resend(cmd.Context(), t, game.ResolvePlayers,
		&game.PlayerFile{List: base64.StdEncoding.EncodeToString(file)})
	if r.Rows.Unknown > 0 {
		fmt.Fprintf(cmd.ErrOrStderr(), "warning: skipping the rows without an account (%d): %s\n",
			r.Rows.Unknown, strings.Join(r.Rows.UnknownRows, ", "))
	}
	return r.Users, err
}

// source sums up one function's writes to a collection, a board, or wallets.
type source struct {
	Function   string     `json:"function"`
	Version    int        `json:"version"`
	Collection string     `json:"collection,omitempty"`
	Board      string     `json:"board,omitempty"`
	Writes     int        `json:"writes"`
	Users      []route.ID `json:"user_ids"`
	// Gift is set in an item that only names a gift. Its ledger entries count as wallet changes.
	Gift *game.FoundGift `json:"gift,omitempty"`
}

// target returns a cell that names what was written.
func (s *source) target() string {
	if s.Board != "" {
		return "(board) " + cli.Cell(s.Board)
	}
	return cli.Cell(cmp.Or(s.Collection, "(wallets)"))
}

func warn(cmd *cobra.Command, sentences []string) {
	for _, text := range sentences {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning:", text)
	}
}

func newList() *cobra.Command {
	var filter filterFlags
	cmd := &cobra.Command{Use: "list", Short: "Find the affected players", Long: listHelp,
		Example: "  throng admin damage list --version 7\n" +
			"  throng admin damage list --function daily --from 2h --out players.csv"}
	filter.add(cmd.Flags())
	out := cmd.Flags().String("out", "", "`file` for the players' ids, which must not exist")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) ([]*source, error) {
			filters := filter.filters()
			if len(filters) == 0 {
				return nil, exit.Usagef("give at least one of --function, --version and --from")
			}
			all, gaps, err := list(cmd.Context(), t, filters)
			warn(cmd, gaps)
			if err == nil && len(all) == 0 {
				fmt.Fprintln(cmd.ErrOrStderr(), "nothing matches")
			} else if err == nil && *out != "" {
				err = writePlayers(*out, all)
			}
			return all, err
		}, printList)
}

func printList(w io.Writer, all []*source) {
	var gifts []game.FoundGift
	fmt.Fprintln(w, "function\tversion\twrote to\twrites\tplayers")
	for _, s := range all {
		if s.Gift != nil {
			gifts = append(gifts, *s.Gift)
			continue
		}
		fmt.Fprintf(w, "%s\t%d\t%s\t%d\t%d\n", cli.Dash(cli.Cell(s.Function)), s.Version,
			s.target(), s.Writes, len(s.Users))
	}
	printGifts(w, gifts)
}

// list returns the sources that match any of the filters, and sentences about the record's gaps.
func list(
	ctx context.Context, t *adminclient.Client, filters []game.WriteFilter,
) ([]*source, []string, error) {
	all := tally{}
	for _, f := range filters {
		for _, in := range []search{game.FindLedgerWrites, game.FindObjectWrites} {
			if err := find(ctx, t, in, f, func(w game.FoundWrite) {
				all.add(sourceKey{w.Function, w.Version, w.Collection, ""}, w.User, w.Count)
			}); err != nil {
				return nil, nil, err
			}
		}
	}
	found, err := findTouched(ctx, t, filters...)
	if err != nil {
		return nil, found.gaps, err
	}
	all.include(tallyOf(found.touches))
	sources := all.sources()
	sent, err := findGifts(ctx, t, filters)
	for _, g := range sent.gifts {
		sources = append(sources,
			&source{Function: g.Function, Version: g.Version, Users: []route.ID{}, Gift: &g})
	}
	return sources, append(found.gaps, sent.notes...), err
}

// appendNew adds a user to a sorted list, unless the user is its last.
func appendNew(all []route.ID, user route.ID) []route.ID {
	if len(all) > 0 && all[len(all)-1] == user {
		return all
	}
	return append(all, user)
}

// writePlayers never replaces a file, because a search after a restore finds fewer players.
func writePlayers(path string, all []*source) error {
	text, seen := []byte("user_id\n"), map[route.ID]bool{{}: true} // global objects have no player
	for _, s := range all {
		for _, user := range s.Users {
			if !seen[user] {
				text, seen[user] = fmt.Appendln(text, grid.ID(user)), true
			}
		}
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(text)
	return errors.Join(err, f.Close())
}

// unfinished explains how to go on after an error.
func unfinished(err error) error {
	if err == nil || fault.CodeOf(err) == fault.PermissionDenied {
		return err
	}
	return fmt.Errorf("%w; repeat the command, on any node, to do the rest", err)
}

func printTotal(w io.Writer, preview bool, players int) {
	if preview {
		fmt.Fprintf(w, "players who would change: %d\n", players)
	} else {
		fmt.Fprintf(w, "players changed: %d\n", players)
	}
	if players == 0 {
		fmt.Fprintln(w, "either this was done before, or a name or the backup is the wrong one")
	}
}
