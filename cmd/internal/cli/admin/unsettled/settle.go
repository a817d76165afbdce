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
)

// Source reaches unsettled work through the routes of one scope.
type Source[Work any] interface {
	// List returns a page, and the cursor of the next one or "".
	List(ctx context.Context, c *adminclient.Client, cursor string) ([]Work, string, error)
	Get(ctx context.Context, c *adminclient.Client, id string) (Work, error)
	Settle(ctx context.Context, c *adminclient.Client, id string, discard bool) error

	ID(Work) string
	SetError(*Work, string)
	Print(io.Writer, ...Work)
}

// Settler runs a command that retries or discards unsettled work.
type Settler[Work any] struct {
	adminclient.Command
	Source  Source[Work]
	Discard bool

	all, dryRun, yes bool
}

// settlement is the output of a Settler.
type settlement[Work any] struct {
	DryRun  bool `json:"dry_run"`
	Discard bool `json:"discard"`
	// Done has the work that was settled or discarded, or that would be in a dry run.
	Done []Work `json:"done"`
	// Failed has the rest, each with the error of this attempt.
	Failed []Work `json:"failed"`
}

// AddTo gives a command its arguments, flags and function.
func (s *Settler[Work]) AddTo(cmd *cobra.Command) {
	cmd.Args = s.checkArgs
	f := cmd.Flags()
	f.BoolVar(&s.all, "all", false, "choose all that is unsettled")
	f.BoolVar(&s.dryRun, "dry-run", false, "only list what is chosen")
	f.BoolVar(&s.yes, "yes", false, "do not ask for confirmation")
	cli.MarkChoosesPlayers(f, "all")
	s.Join(cmd, s.run)
}

func (s *Settler[Work]) checkArgs(_ *cobra.Command, ids []string) error {
	if s.all == (len(ids) > 0) || slices.Contains(ids, "") {
		return exit.Usagef("give either ids or --all")
	}
	return nil
}

func (s *Settler[Work]) run(cmd *cobra.Command, ids []string) error {
	chosen, err := s.choose(cmd.Context(), ids)
	if err != nil {
		return err
	}
	if err := s.confirm(cmd, len(chosen)); err != nil {
		return err
	}
	result := settlement[Work]{DryRun: s.dryRun, Discard: s.Discard, Done: []Work{},
		Failed: []Work{}}
	stopped := s.settleEach(cmd.Context(), chosen, &result)
	err = s.Print(cmd, result, func(w io.Writer) error { return s.print(w, result) })
	if err != nil {
		return err
	}
	if stopped == nil && len(result.Failed) > 0 {
		return fmt.Errorf("%d of %d have failed", len(result.Failed), len(chosen))
	}
	return stopped
}

// choose looks up all work before any is changed, so that a mistyped id changes nothing.
func (s *Settler[Work]) choose(ctx context.Context, ids []string) (chosen []Work, _ error) {
	if s.all {
		return s.listAll(ctx)
	}
	for _, id := range ids {
		w, err := s.Source.Get(ctx, &s.Client, id)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", cli.Quote(id), err)
		}
		isSame := func(other Work) bool { return s.Source.ID(other) == s.Source.ID(w) }
		if !slices.ContainsFunc(chosen, isSame) {
			chosen = append(chosen, w)
		}
	}
	return chosen, nil
}

func (s *Settler[Work]) listAll(ctx context.Context) (all []Work, _ error) {
	for cursor := ""; ; {
		page, next, err := s.Source.List(ctx, &s.Client, cursor)
		all = append(all, page...)
		if err != nil || next == "" {
			return all, err
		}
		cursor = next
	}
}

// confirm asks before a change to work that was not named, and before one that loses data.
func (s *Settler[Work]) confirm(cmd *cobra.Command, count int) error {
	switch {
	case s.yes || s.dryRun || count == 0:
		return nil
	case s.Discard:
		return cli.ConfirmOnTerminal(cmd,
			fmt.Sprintf("Discard unsettled work (%d), which may not have paid?", count))
	case s.all:
		return cli.ConfirmOnTerminal(cmd, fmt.Sprintf("Retry unsettled work (%d)?", count))
	}
	return nil
}

// settleEach stops at an error that the remaining work would get too, such as a missing right.
func (s *Settler[Work]) settleEach(ctx context.Context, all []Work, r *settlement[Work]) error {
	for _, w := range all {
		var err error
		if !s.dryRun {
			err = s.Source.Settle(ctx, &s.Client, s.Source.ID(w), s.Discard)
		}
		if err == nil {
			r.Done = append(r.Done, w)
			continue
		}
		if code := fault.CodeOf(err); code != fault.FailedPrecondition && code != fault.NotFound {
			return fmt.Errorf("%s: %w", s.Source.ID(w), err)
		}
		s.Source.SetError(&w, fault.Of(err).Message)
		r.Failed = append(r.Failed, w)
	}
	return nil
}

func (s *Settler[Work]) print(w io.Writer, r settlement[Work]) error {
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
		s.Source.Print(table, shown...)
	}
	fmt.Fprintf(table, "%s: %d\n", outcome, len(r.Done))
	return table.Flush()
}
