package damage

import (
	"context"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

// unknownDecisions returns a sentence about the period that the audit log has lost, if any.
func unknownDecisions(backup, knownFrom time.Time) []string {
	if knownFrom.IsZero() {
		return nil
	}
	return []string{fmt.Sprintf("the audit log is incomplete from %s to %s, so the restore may "+
		"undo decisions that staff made then", stamp(backup), stamp(knownFrom))}
}

// addRestores adds what restores have done to the touched players.
func (r *report) addRestores(
	ctx context.Context, t *adminclient.Client, filters []game.WriteFilter,
	touches []game.FoundTouch,
) error {
	var users []route.ID
	seen := map[route.ID]bool{{}: true} // global objects have no player
	for _, w := range touches {
		if !seen[w.User] {
			seen[w.User] = true
			users = append(users, w.User)
		}
	}
	r.Restores = []game.ReviewedRestore{}
	q := game.ReviewRequest{Filters: filters}
	for q.Users = range slices.Chunk(users, route.PageMax) {
		page, err := adminclient.Resend(ctx, t, game.ReviewRestores, &q)
		if err != nil {
			return err
		}
		r.Restores = append(r.Restores, page.Players...)
	}
	return nil
}

func printRestores(w io.Writer, all []game.ReviewedRestore) {
	if len(all) > 0 {
		fmt.Fprintln(w, "\nPaid goods that are lost, refunds, and decisions of staff:")
	}
	for _, p := range all {
		printStoreChanges(w, p.User, p.StoreChanges)
		printPaid(w, p.User, p.Paid)
		printDecisions(w, p.User, p.Decisions)
	}
}

func targetName(t game.TouchTarget) string {
	if t.Board != "" {
		return "the score on " + cli.Cell(t.Board)
	}
	return cli.Cell(t.Collection) + "/" + cli.Cell(t.Key)
}

// printPaid names the goods that a player loses, and the command that refunds them.
func printPaid(w io.Writer, user route.ID, paid *game.PaidGoods) {
	if paid == nil {
		return
	}
	say := func(format string, args ...any) {
		fmt.Fprintf(w, "%s: %s\n", grid.ID(user), fmt.Sprintf(format, args...))
	}
	refund := totals{}
	for _, p := range paid.Goods {
		var names []string
		for _, o := range p.Objects {
			names = append(names, targetName(o))
		}
		if p.Uncertain {
			say("check whether the restore takes back all that was bought: %s, %s",
				strings.Join(names, ", "), describePayment(&p))
			continue
		}
		refund.add(p.Spent)
		say("the restore takes back what was bought: %s, %s", strings.Join(names, ", "),
			describePayment(&p))
	}
	for _, p := range paid.Other {
		say("check whether another charge was for a restored object: %s", describePayment(&p))
	}
	if paid.Doubt != "" {
		say("check for goods that were bought with currency: %s", cli.Cell(paid.Doubt))
	}
	if len(paid.Credited) > 0 {
		say("staff or a backend have credited %s since the restore", totalsOf(paid.Credited))
	} else if len(refund) > 0 {
		say("to refund: throng admin wallet update %s %s --reason 'restored goods'",
			grid.ID(user), amountArguments(refund))
	}
}

func totalsOf(amounts map[string]route.Int64) totals {
	all := totals{}
	all.add(amounts)
	return all
}

func describePayment(p *game.Payment) string {
	source := "staff or a backend"
	if p.Function != "" {
		source = fmt.Sprintf("%s, version %d", cli.Cell(p.Function), p.Version)
	}
	return fmt.Sprintf("%s still spent (%s)", totalsOf(p.Spent), source)
}

var plainArgument = regexp.MustCompile(`^\w[\w.:=-]*$`)

// amountArguments formats amounts for a shell. A game may let players name a currency.
func amountArguments(amounts totals) string {
	var all []string
	for _, currency := range slices.Sorted(maps.Keys(amounts)) {
		text := fmt.Sprintf("%s=%v", cli.Cell(currency), amounts[currency])
		if !plainArgument.MatchString(text) {
			text = "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
		}
		all = append(all, text)
	}
	return strings.Join(all, " ")
}

// decisionTexts describes each outcome of a game.StaffDecision.
var decisionTexts = map[string]string{
	game.DecisionKept: "it is kept, unless you add --overwrite-decisions",
	game.DecisionNotRepaired: "it is NOT REPAIRED, although the code wrote to it later: " +
		"correct it by hand, or add --overwrite-decisions",
	game.DecisionReapplied: "it gets the state that they left, unless you add " +
		"--overwrite-decisions",
	game.DecisionOverwritten: "the restore undoes that decision",
}

func printDecisions(w io.Writer, user route.ID, all []game.StaffDecision) {
	for _, d := range all {
		verb := "changed"
		if d.Uncertain {
			verb = "may have changed"
		}
		when := "at " + stamp(d.Time)
		if d.Action != "" {
			when = cli.Cell(d.Action) + " " + when
		}
		fmt.Fprintf(w, "%s: staff %s %s (%s); %s\n", grid.ID(user), verb, targetName(d.TouchTarget),
			when, decisionTexts[d.Outcome])
	}
}
