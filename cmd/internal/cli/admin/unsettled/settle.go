package unsettled

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

const retryHelp = `Run unsettled work once more, with the active version of the modules. Deploy a
fix first. Earlier writes are not repeated.

Work that fails again stays unsettled. The command goes on with the rest, and
its exit code is 1.`

const discardHelp = `Delete unsettled work without running any code. Use it after you have paid its
players by hand.

This also deletes a match's last state, lets a board's period expire, and
deletes a turn-based match whose timeout keeps failing.`

func newRetry() *cobra.Command {
	return (&settler{}).command(&cobra.Command{Use: "retry [ID...]",
		Short: "Run unsettled work once more", Long: retryHelp,
		Example: "  throng admin unsettled retry job-17\n  throng admin unsettled retry --all"})
}

func newDiscard() *cobra.Command {
	return (&settler{discard: true}).command(&cobra.Command{Use: "discard [ID...]",
		Short: "Delete unsettled work", Long: discardHelp,
		Example: "  throng admin unsettled discard job-17\n" +
			"  throng admin unsettled discard --all --kind cron --dry-run"})
}

// settler runs the commands retry and discard.
type settler struct {
	adminclient.Command
	kind                      string
	all, discard, dryRun, yes bool
}

// settlement is the output of a settler.
type settlement struct {
	DryRun  bool `json:"dry_run"`
	Discard bool `json:"discard"`
	// Done has the work that was settled or discarded, or that would be in a dry run.
	Done []game.UnsettledWork `json:"done"`
	// Failed has the rest, each with the error of this attempt.
	Failed []game.UnsettledWork `json:"failed"`
}

func (s *settler) command(cmd *cobra.Command) *cobra.Command {
	cmd.Args = s.checkArgs
	f := cmd.Flags()
	f.BoolVar(&s.all, "all", false, "choose all unsettled work")
	f.StringVar(&s.kind, "kind", "", kindUsage)
	f.BoolVar(&s.dryRun, "dry-run", false, "only list the work")
	f.BoolVar(&s.yes, "yes", false, "do not ask for confirmation")
	cli.MarkChoosesPlayers(f, "all")
	cli.MarkChoosesPlayers(f, "kind")
	s.Join(cmd, s.run)
	return cmd
}

func (s *settler) checkArgs(cmd *cobra.Command, ids []string) error {
	if s.all == (len(ids) > 0) || slices.Contains(ids, "") {
		return exit.Usagef("give either ids or --all")
	}
	// An empty variable must not choose every kind.
	if cmd.Flags().Changed("kind") && (s.kind == "" || !s.all) {
		return exit.Usagef("--kind needs a value, and --all")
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
		Done: []game.UnsettledWork{}, Failed: []game.UnsettledWork{}}
	stopped := s.settleEach(cmd.Context(), chosen, &result)
	if err := s.Print(cmd, result, result.print); err != nil {
		return err
	}
	if stopped == nil && len(result.Failed) > 0 {
		return fmt.Errorf("%d of %d have failed", len(result.Failed), len(chosen))
	}
	return stopped
}

// choose looks up all work before any is changed, so that a mistyped id changes nothing.
func (s *settler) choose(ctx context.Context, ids []string) (chosen []game.UnsettledWork, _ error) {
	if s.all {
		return s.listAll(ctx)
	}
	for _, id := range ids {
		q := game.UnsettledRequest{ID: id}
		w, err := adminclient.Send(ctx, &s.Client, game.GetUnsettled, &q)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", cli.Quote(id), err)
		}
		isSame := func(other game.UnsettledWork) bool { return other.ID == w.ID }
		if !slices.ContainsFunc(chosen, isSame) {
			chosen = append(chosen, w)
		}
	}
	return chosen, nil
}

func (s *settler) listAll(ctx context.Context) (all []game.UnsettledWork, _ error) {
	q := game.UnsettledListRequest{Kind: s.kind, Limit: route.PageMax}
	for {
		page, err := adminclient.Send(ctx, &s.Client, game.ListUnsettled, &q)
		all = append(all, page.Work...)
		if err != nil || page.Cursor == "" {
			return all, err
		}
		q.Cursor = page.Cursor
	}
}

// confirm asks before a change to work that was not named, and before one that loses data.
func (s *settler) confirm(cmd *cobra.Command, count int) error {
	switch {
	case s.yes || s.dryRun || count == 0:
		return nil
	case s.discard:
		return cli.ConfirmOnTerminal(cmd,
			fmt.Sprintf("Discard unsettled work (%d), which may not have paid?", count))
	case s.all:
		return cli.ConfirmOnTerminal(cmd, fmt.Sprintf("Retry unsettled work (%d)?", count))
	}
	return nil
}

// settleEach stops at an error that the remaining work would get too, such as a missing right.
func (s *settler) settleEach(
	ctx context.Context, all []game.UnsettledWork, result *settlement,
) error {
	for _, w := range all {
		err := s.settle(ctx, w.ID)
		if err == nil {
			result.Done = append(result.Done, w)
			continue
		}
		if code := fault.CodeOf(err); code != fault.FailedPrecondition && code != fault.NotFound {
			return fmt.Errorf("%s: %w", w.ID, err)
		}
		w.Error = fault.Of(err).Message
		result.Failed = append(result.Failed, w)
	}
	return nil
}

func (s *settler) settle(ctx context.Context, id string) error {
	if s.dryRun {
		return nil
	}
	to := game.RetryUnsettled
	if s.discard {
		to = game.DiscardUnsettled
	}
	_, err := adminclient.Send(ctx, &s.Client, to, &game.UnsettledRequest{ID: id})
	return err
}

func (r settlement) print(w io.Writer) error {
	outcome := "settled"
	if r.Discard {
		outcome = "discarded"
	}
	shown := r.Failed
	if r.DryRun {
		outcome = "would be " + outcome
		shown = r.Done
	}
	table := cli.NewTable(w)
	if len(shown) > 0 {
		printWork(table, shown)
	}
	fmt.Fprintf(table, "%s: %d\n", outcome, len(r.Done))
	return table.Flush()
}
