package damage

import (
	"context"
	"fmt"
	"io"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/netio/admin/game"
)

// foundGifts holds the gifts of the selected code.
type foundGifts struct {
	gifts []game.FoundGift
	notes []string // a sentence for each gift whose players a search may miss
}

func findGifts(
	ctx context.Context, t *adminclient.Client, filters []game.WriteFilter,
) (foundGifts, error) {
	found := foundGifts{gifts: []game.FoundGift{}}
	seen := map[string]bool{} // a gift without a source can match several filters
	for _, f := range filters {
		for q := (game.FindRequest{WriteFilter: f}); ; {
			page, err := adminclient.Resend(ctx, t, game.FindGifts, &q)
			if err != nil {
				return found, err
			}
			for _, g := range page.Gifts {
				if !seen[g.Name] {
					seen[g.Name] = true
					found.add(g)
				}
			}
			q.Cursor = page.Cursor
			if q.Cursor == "" {
				break
			}
		}
	}
	return found, nil
}

func (f *foundGifts) add(g game.FoundGift) {
	if g.Function == "" {
		f.notes = append(f.notes, fmt.Sprintf("an earlier release has not recorded who sent the "+
			"gift %q (%s, sent %s, %s): if it is wrong, correct the ledger entries that name it "+
			"by hand", g.Name, amountsOf(&g), stamp(g.Sent), describeState(&g)))
		return
	}
	f.gifts = append(f.gifts, g)
	if g.Early {
		f.notes = append(f.notes, fmt.Sprintf("the gift %q was sent before the upgrade was "+
			"finalised, so players may be missing: its entries until then have the time of their "+
			"delivery, and no source if a node of the earlier release made them", g.Name))
	}
}

func amountsOf(g *game.FoundGift) totals {
	all := totals{}
	all.add(g.Amounts)
	return all
}

func describeState(g *game.FoundGift) string {
	switch g.State {
	case game.GiftActive:
		return "still pays"
	case game.GiftRolledBack:
		return "stopped by a rollback"
	}
	return g.State
}

func printGifts(w io.Writer, all []game.FoundGift) {
	if len(all) == 0 {
		return
	}
	fmt.Fprintln(w, "\ngift\tfunction\tversion\tamounts\tfor\tstate")
	paying := false
	for _, g := range all {
		recipients := "everyone"
		if g.Listed > 0 {
			recipients = cli.Plural(g.Listed, "player")
		}
		fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\t%s\n", cli.Cell(g.Name), cli.Cell(g.Function),
			g.Version, amountsOf(&g), recipients, describeState(&g))
		paying = paying || g.State == game.GiftActive
	}
	if paying {
		fmt.Fprintln(w, "Stop a wrong gift before you correct the wallets: "+
			"throng admin gift stop --name NAME")
	}
}
