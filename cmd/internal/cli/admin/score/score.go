// Package score implements "throng admin score", which lists, corrects and removes scores.
package score

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/user"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

const help = `List, correct and remove the scores on leaderboards and tournaments. Identify a
player as for 'throng admin user', and any other owner by its id. With -o json,
scores are strings, so that they stay exact.`

const setHelp = `Replace a player's score, whatever the board's operator. This also works in past
periods and closed tournaments, and uses none of the player's attempts. A missing
score is added, but only to the current period and within a tournament's rules.
Write -- before a negative score.`

const setExample = "  throng admin score set weekly ann 4200"

// New returns the score command group.
func New() *cobra.Command {
	group := cli.Group("score", "List, correct and remove scores", help)
	group.Example = setExample
	group.AddCommand(newList(), newPlayer(), newSet(), newRemove())
	return group
}

func addPeriod(cmd *cobra.Command) *int {
	return cmd.Flags().Int("period", 0,
		"`end` of a past period in Unix seconds, as 'throng admin score player' shows it")
}

func newList() *cobra.Command {
	var q game.ScoresRequest
	cmd := &cobra.Command{Use: "list BOARD", Short: "List a board's scores",
		Long: "List the scores on a leaderboard or tournament by rank.",
		Args: cli.Args(1, "give one board"), Example: "  throng admin score list weekly --limit 10"}
	adminclient.AddPage(cmd, &q.Page)
	period := addPeriod(cmd)
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (game.ScoreList, error) {
			q.Board, q.Period = args[0], *period
			return adminclient.Send(cmd.Context(), t, game.ListScores, &q)
		}, func(w io.Writer, page game.ScoreList) {
			fmt.Fprintln(w, "RANK\tUSERNAME\tSCORE\tSUBSCORE\tOWNER")
			for _, s := range page.Scores {
				fmt.Fprintf(w, "%d\t%s\t%d\t%d\t%s\n",
					s.Rank, cli.Cell(s.Username), s.Score, s.Subscore, s.Owner)
			}
			adminclient.PrintNext(w, page.Cursor)
		})
}

func newPlayer() *cobra.Command {
	var q game.PlayerPageRequest
	cmd := &cobra.Command{Use: "player PLAYER", Short: "List a player's scores",
		Long: "List a player's scores on all boards, including past periods.",
		Args: cli.Args(1, "give one player"), Example: "  throng admin score player ann -o json"}
	adminclient.AddPage(cmd, &q.Page)
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (game.ScoreList, error) {
			var err error
			if q.User, err = user.ID(cmd, t, args[0]); err != nil {
				return game.ScoreList{}, err
			}
			return adminclient.Send(cmd.Context(), t, game.PlayerScores, &q)
		}, func(w io.Writer, page game.ScoreList) {
			fmt.Fprintln(w, "BOARD\tPERIOD\tSCORE\tSUBSCORE")
			for _, s := range page.Scores {
				fmt.Fprintf(w, "%s\t%d\t%d\t%d\n", cli.Cell(s.Board), s.Period, s.Score, s.Subscore)
			}
			adminclient.PrintNext(w, page.Cursor)
		})
}

// target returns the score that the arguments BOARD and PLAYER and the flag --period name.
func target(
	cmd *cobra.Command, t *adminclient.Client, args []string, period *int,
) (q game.ScoreRequest, err error) {
	if q.Board = args[0]; cmd.Flags().Changed("period") {
		q.Period = period
	}
	q.Owner, err = user.ID(cmd, t, args[1])
	return q, err
}

func newSet() *cobra.Command {
	cmd := &cobra.Command{Use: "set BOARD PLAYER SCORE", Short: "Correct or add a score",
		Long: setHelp, Args: cli.Args(3, "give a board, a player and a score"), Example: setExample}
	period := addPeriod(cmd)
	subscore := cmd.Flags().Int64("subscore", 0, "`number` that breaks ties; unchanged if omitted")
	metadata := cmd.Flags().String("metadata", "", "the score's `JSON`; unchanged if omitted")
	return adminclient.NewCommand(cmd, func(
		cmd *cobra.Command, t *adminclient.Client, args []string,
	) (q game.SetScoreRequest, err error) {
		q.Score, q.Metadata = new(route.Int64), *metadata
		if err := q.Score.UnmarshalText([]byte(args[2])); err != nil {
			return q, exit.AsUsage(err)
		}
		if cmd.Flags().Changed("subscore") {
			q.Subscore = (*route.Int64)(subscore)
		}
		if q.ScoreRequest, err = target(cmd, t, args, period); err == nil {
			_, err = adminclient.Send(cmd.Context(), t, game.SetScore, &q)
		}
		return q, err
	}, func(w io.Writer, q game.SetScoreRequest) {
		fmt.Fprintf(w, "the score on %s is now %d\n", cli.Quote(q.Board), *q.Score)
	})
}

func newRemove() *cobra.Command {
	cmd := &cobra.Command{Use: "remove BOARD PLAYER", Short: "Remove a score",
		Long:    "Remove a player's score from one period. The audit log keeps its value.",
		Args:    cli.Args(2, "give a board and a player"),
		Example: "  throng admin score remove weekly ann --yes"}
	period := addPeriod(cmd)
	sure := cmd.Flags().Bool("yes", false, "skip the confirmation prompt")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, args []string) (game.ScoreRequest, error) {
			q, err := target(cmd, t, args, period)
			if err == nil && !*sure {
				err = cli.Confirm(cmd, fmt.Sprintf("Permanently remove the score of %s from %s?",
					cli.Quote(args[1]), cli.Quote(q.Board)))
			}
			if err == nil {
				_, err = adminclient.Send(cmd.Context(), t, game.RemoveScore, &q)
			}
			return q, err
		}, func(w io.Writer, q game.ScoreRequest) {
			fmt.Fprintf(w, "the score is removed from %s\n", cli.Quote(q.Board))
		})
}
