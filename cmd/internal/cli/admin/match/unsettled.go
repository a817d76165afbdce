package match

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

func printUnsettled(w io.Writer, all ...game.LiveMatch) {
	fmt.Fprintln(w, "MATCH\tMODULE\tVERSION\tREASON\tENDED\tERROR")
	for _, m := range all {
		u := m.Unsettled
		fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\t%s\n", m.ID, cli.Cell(m.Module), u.Version, u.Reason,
			u.EndedAt.Format(time.RFC3339), cli.Cell(u.Error))
	}
}

const settleHelp = `Run the ended callback of unsettled matches once more, with the
active version of the modules. A match is unsettled if that callback keeps
failing, so deploy a fix first. Earlier writes are not repeated.

A match whose callback fails again stays unsettled. The command goes on with the
others, and its exit code is 1.

--discard deletes the matches and their last state without running any code.
Use it after you have paid their players by hand.`

const settleExample = `  throng admin match settle --all --dry-run
  throng admin match settle --all
  throng admin match settle $MATCH_ID --discard`

// settler runs "throng admin match settle".
type settler struct {
	adminclient.Command
	all, discard, dryRun, yes bool
}

// settlement is the output of a settler.
type settlement struct {
	DryRun  bool `json:"dry_run"`
	Discard bool `json:"discard"`
	// Done has the matches that were settled or discarded, or that would be in a dry run.
	Done []game.LiveMatch `json:"done"`
	// Failed has the others, each with the error of this attempt.
	Failed []game.LiveMatch `json:"failed"`
}

func newSettle() *cobra.Command {
	var s settler
	cmd := &cobra.Command{Use: "settle [MATCH...]", Short: "Retry or discard unsettled matches",
		Long: settleHelp, Example: settleExample, Args: s.checkArgs}
	f := cmd.Flags()
	f.BoolVar(&s.all, "all", false, "choose all unsettled matches")
	f.BoolVar(&s.discard, "discard", false, "delete the matches without running their callback")
	f.BoolVar(&s.dryRun, "dry-run", false, "only list the matches")
	f.BoolVar(&s.yes, "yes", false, "do not ask for confirmation")
	cli.MarkChoosesPlayers(f, "all")
	s.Join(cmd, s.run)
	return cmd
}

func (s *settler) checkArgs(_ *cobra.Command, ids []string) error {
	if s.all == (len(ids) > 0) || slices.Contains(ids, "") {
		return exit.Usagef("give either match ids or --all")
	}
	return nil
}

func (s *settler) run(cmd *cobra.Command, ids []string) error {
	chosen, err := s.choose(cmd.Context(), ids)
	if err != nil {
		return err
	}
	if err := s.confirm(cmd, len(chosen)); err != nil {
		return err
	}
	result := settlement{DryRun: s.dryRun, Discard: s.discard,
		Done: []game.LiveMatch{}, Failed: []game.LiveMatch{}}
	stopped := s.settleEach(cmd.Context(), chosen, &result)
	if err := s.Print(cmd, result, result.print); err != nil {
		return err
	}
	if stopped == nil && len(result.Failed) > 0 {
		return fmt.Errorf("%d of %d matches have failed", len(result.Failed), len(chosen))
	}
	return stopped
}

// choose looks up all matches before any is changed, so that a mistyped id changes nothing.
func (s *settler) choose(ctx context.Context, ids []string) (chosen []game.LiveMatch, _ error) {
	if s.all {
		return s.listAll(ctx)
	}
	for _, id := range ids {
		m, err := adminclient.Send(ctx, &s.Client, game.GetMatch, &game.MatchRequest{Match: id})
		if err != nil {
			return nil, fmt.Errorf("match %s: %w", cli.Quote(id), err)
		}
		if m.Unsettled == nil {
			return nil, fmt.Errorf("match %s is still running: see 'throng admin match end'", m.ID)
		}
		isSame := func(other game.LiveMatch) bool { return other.ID == m.ID }
		if !slices.ContainsFunc(chosen, isSame) {
			chosen = append(chosen, m)
		}
	}
	return chosen, nil
}

func (s *settler) listAll(ctx context.Context) (all []game.LiveMatch, _ error) {
	q := game.MatchesRequest{Unsettled: true, Limit: route.PageMax}
	for {
		page, err := adminclient.Send(ctx, &s.Client, game.ListMatches, &q)
		all = append(all, page.Matches...)
		if err != nil || page.Cursor == "" {
			return all, err
		}
		q.Cursor = page.Cursor
	}
}

// confirm asks before a change to matches that were not named, and before one that loses data.
func (s *settler) confirm(cmd *cobra.Command, count int) error {
	switch {
	case s.yes || s.dryRun || count == 0:
		return nil
	case s.discard:
		return cli.ConfirmOnTerminal(cmd,
			fmt.Sprintf("Discard unsettled matches (%d), with their last state?", count))
	case s.all:
		return cli.ConfirmOnTerminal(cmd, fmt.Sprintf("Settle all unsettled matches (%d)?", count))
	}
	return nil
}

// settleEach stops at an error that the remaining matches would get too, such as a missing right.
func (s *settler) settleEach(ctx context.Context, all []game.LiveMatch, result *settlement) error {
	for _, m := range all {
		err := s.settle(ctx, m.ID)
		if err == nil {
			result.Done = append(result.Done, m)
			continue
		}
		if code := fault.CodeOf(err); code != fault.FailedPrecondition && code != fault.NotFound {
			return fmt.Errorf("match %s: %w", m.ID, err)
		}
		m.Unsettled.Error = fault.Of(err).Message
		result.Failed = append(result.Failed, m)
	}
	return nil
}

func (s *settler) settle(ctx context.Context, id string) error {
	if s.dryRun {
		return nil
	}
	to := game.SettleMatch
	if s.discard {
		to = game.DiscardMatch
	}
	_, err := adminclient.Send(ctx, &s.Client, to, &game.MatchRequest{Match: id})
	return err
}

func (r settlement) print(w io.Writer) error {
	outcome := "settled"
	if r.Discard {
		outcome = "discarded"
	}
	shown := r.Failed
	if r.DryRun {
		outcome = "that would be " + outcome
		shown = r.Done
	}
	table := cli.NewTable(w)
	if len(shown) > 0 {
		printUnsettled(table, shown...)
	}
	fmt.Fprintf(table, "matches %s: %d\n", outcome, len(r.Done))
	return table.Flush()
}
