// Package match implements "throng admin match", which inspects, ends and settles matches.
package match

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin/game"
)

const help = `Inspect the live matches on all nodes. An authoritative match runs one of your
modules on the server. In a relayed match, the server only forwards data.`

const listExample = "  throng admin match list --query +label.map:cave -o json"

// New returns the match command group.
func New() *cobra.Command {
	group := cli.Group("match", "Inspect, signal, end and settle matches", help)
	group.Example = listExample
	group.AddCommand(newList(), newShow(), newState(), newSignal(), newEnd(), newSettle())
	return group
}

const wantVersion = "--version needs a number from 'throng script versions'"

var oneMatch = cli.Args(1, "give one match id")

const listHelp = `List live matches. Relayed matches have no module or label.

--unsettled lists the matches that have ended, but whose ended callback keeps
failing. They wait for 'throng admin match settle'.`

func newList() *cobra.Command {
	var q game.MatchesRequest
	cmd := &cobra.Command{Use: "list", Short: "List live matches", Example: listExample,
		Long: listHelp}
	cmd.Flags().StringVar(&q.Query, "query", "", "`query` that the labels must match")
	cmd.Flags().IntVar(&q.Version, "version", 0,
		"only matches that run this `number` of the modules")
	cmd.Flags().BoolVar(&q.Unsettled, "unsettled", false, "list unsettled matches instead")
	adminclient.AddPage(cmd, &q.Page)
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, _ []string) (game.MatchList, error) {
			if cmd.Flags().Changed("version") && q.Version <= 0 {
				return game.MatchList{}, exit.Usagef(wantVersion)
			}
			list, err := adminclient.Send(cmd.Context(), t, game.ListMatches, &q)
			if err == nil && len(list.Matches) == 0 && list.Cursor == "" {
				cli.NoteNoMatch(cmd, "live matches", "query", "version")
			}
			return list, err
		}, func(w io.Writer, page game.MatchList) {
			if q.Unsettled {
				printUnsettled(w, page.Matches...)
			} else {
				printMatches(w, page.Matches...)
			}
			adminclient.PrintNext(w, page.Cursor)
		})
}

func printMatches(w io.Writer, all ...game.LiveMatch) {
	fmt.Fprintln(w, "MATCH\tPLAYERS\tMODULE\tLABEL")
	for _, m := range all {
		fmt.Fprintf(w, "%s\t%d\t%s\t%s\n", m.ID, m.Players, cli.Cell(m.Module), cli.Cell(m.Label))
	}
}

// details is a match with a page of its players, or an unsettled match with its last state.
type details struct {
	Match game.LiveMatch `json:"match"`
	game.ParticipantList
	State string `json:"state,omitempty"` // JSON
}

const showHelp = `Show a match's module, label and players. For an unsettled match, show how it has
ended, its error and its last state.`

func newShow() *cobra.Command {
	var q game.MatchPlayersRequest
	cmd := &cobra.Command{Use: "show MATCH", Short: "Show a match and its players", Args: oneMatch,
		Long:    showHelp,
		Example: "  throng admin match show $MATCH_ID"}
	adminclient.AddPage(cmd, &q.Page)
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (d details, err error) {
			q.Match = args[0]
			d.Match, err = adminclient.Send(cmd.Context(), t, game.GetMatch, &q.MatchRequest)
			switch {
			case err != nil:
			case d.Match.Unsettled != nil:
				d.Players = []game.Participant{}
				d.State = lastState(cmd, t, &q.MatchRequest)
			default:
				d.ParticipantList, err = adminclient.Send(cmd.Context(), t, game.MatchPlayers, &q)
			}
			return d, err
		}, printDetails)
}

// lastState only warns of an error, because the match's own error may well explain it.
func lastState(cmd *cobra.Command, t *adminclient.Client, q *game.MatchRequest) string {
	s, err := adminclient.Send(cmd.Context(), t, game.GetMatchState, q)
	if err != nil {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning: cannot show the state:", cli.Plain(err.Error()))
	}
	return s.State
}

func printDetails(w io.Writer, d details) {
	if d.Match.Unsettled != nil {
		printUnsettled(w, d.Match)
		fmt.Fprintf(w, "\nThe match is unsettled. Its last state:\n%s\n", cli.Cell(d.State))
		return
	}
	printMatches(w, d.Match)
	fmt.Fprintln(w, "\nUSER ID\tUSERNAME")
	for _, p := range d.Players {
		fmt.Fprintf(w, "%s\t%s\n", p.User, cli.Cell(p.Username))
	}
	adminclient.PrintNext(w, d.Cursor)
}

func newState() *cobra.Command {
	cmd := &cobra.Command{Use: "state MATCH", Short: "Print an authoritative match's state",
		Long: "Print the state of a running or unsettled authoritative match as JSON.",
		Args: oneMatch, Example: "  throng admin match state $MATCH_ID"}
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (game.MatchState, error) {
			q := game.MatchRequest{Match: args[0]}
			return adminclient.Send(cmd.Context(), t, game.GetMatchState, &q)
		}, func(w io.Writer, s game.MatchState) { fmt.Fprintln(w, cli.Plain(s.State)) })
}

func newSignal() *cobra.Command {
	cmd := &cobra.Command{Use: "signal MATCH DATA", Short: "Send a signal to a match",
		Long:    "Pass text to an authoritative match's signal function, and print the answer.",
		Args:    cli.Args(2, "give a match id and the data"),
		Example: "  throng admin match signal $MATCH_ID pause"}
	return adminclient.NewCommand(cmd, func(
		cmd *cobra.Command, t *adminclient.Client, args []string,
	) (game.MatchSignalReply, error) {
		q := game.MatchSignalRequest{Match: args[0], Data: args[1]}
		return adminclient.Send(cmd.Context(), t, game.SignalMatch, &q)
	}, func(w io.Writer, r game.MatchSignalReply) { fmt.Fprintln(w, cli.Plain(r.Data)) })
}

const endHelp = `End an authoritative match, or all matches that run a version of the modules.
Each one gets matchTerminate, or ended with the reason "stopped", in its own
version. Its players get the reason match.stopped. To preview a version's
matches, use 'throng admin match list --version'.`

func newEnd() *cobra.Command {
	var q game.EndMatchesRequest
	cmd := &cobra.Command{Use: "end [MATCH]", Short: "End a match, or all of a version",
		Long: endHelp, Args: cli.OptionalArg("give one match id"),
		Example: "  throng admin match end $MATCH_ID\n  throng admin match end --version 2"}
	cmd.Flags().IntVar(&q.Version, "version", 0, "end all matches of this `number` of the modules")
	cli.MarkChoosesPlayers(cmd.Flags(), "version")
	yes := cmd.Flags().Bool("yes", false, "do not ask for confirmation")
	return adminclient.NewCommand(cmd, func(
		cmd *cobra.Command, t *adminclient.Client, args []string,
	) (all game.EndedMatches, _ error) {
		if len(args) > 0 {
			q.Match = args[0]
		}
		if q.Version > 0 && q.Match == "" && !*yes {
			question := fmt.Sprintf("End all matches of version %d?", q.Version)
			if err := cli.ConfirmOnTerminal(cmd, question); err != nil {
				return all, err
			}
		}
		for {
			page, err := adminclient.Send(cmd.Context(), t, game.EndMatches, &q)
			all.Ended += page.Ended
			if err != nil || page.Remaining == 0 {
				return all, err
			}
		}
	}, func(w io.Writer, r game.EndedMatches) { fmt.Fprintf(w, "matches ended: %d\n", r.Ended) })
}
