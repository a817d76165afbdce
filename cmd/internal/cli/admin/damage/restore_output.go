package damage

import (
	"fmt"
	"io"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

// namesMax is how many names a cell or a sentence lists. JSON output has them all.
const namesMax = 10

func some(names []string) string {
	if len(names) > namesMax {
		return fmt.Sprintf("%s and %d more", some(names[:namesMax]), len(names)-namesMax)
	}
	return strings.Join(names, ", ")
}

func (r *restorer) print(w io.Writer, done game.RestoredPlayers) {
	fmt.Fprintf(w, "the backup is from %s\nplayer\twritten\tdeleted\tskipped\tchanges\n",
		stamp(r.request.Backup))
	var changed, written, deleted, scores, skipped int
	for _, p := range done.Players {
		if p.Changed() {
			changed++
		}
		if p.Skipped != "" {
			skipped++
		}
		written += p.Written
		deleted += p.Deleted
		scores += len(p.Scores)
		if len(r.whole) == 0 && p.Skipped == "" && len(changesOf(&p)) == 0 {
			continue
		}
		fmt.Fprintf(w, "%s\t%d\t%d\t%s\t%s\n", grid.ID(p.User), p.Written, p.Deleted,
			cli.Dash(cli.Cell(p.Skipped)), cli.Dash(some(changesOf(&p))))
	}
	for _, p := range done.Players {
		printPurchases(w, &p)
		printPaid(w, p.User, p.Paid)
		printDecisions(w, p.User, p.Decisions)
		if p.Sanction != "" {
			fmt.Fprintf(w, "%s: stays %s, so check the restored scores\n", grid.ID(p.User),
				p.Sanction)
		}
	}
	fmt.Fprintf(w, "total: %s written, %d deleted, %s changed, %s skipped\n",
		cli.Plural(written, "object"), deleted, cli.Plural(scores, "score"),
		cli.Plural(skipped, "player"))
	printTotal(w, r.request.Preview, changed)
}

func changesOf(p *game.RestoredPlayer) (all []string) {
	for _, o := range p.Objects {
		all = append(all, o.Action+" "+objectName(o))
	}
	score := func(n *route.Int64) string {
		if n == nil {
			return "none"
		}
		return fmt.Sprint(int64(*n))
	}
	for _, s := range p.Scores {
		all = append(all, fmt.Sprintf("%s %s -> %s", cli.Cell(s.Board), score(s.Old), score(s.New)))
	}
	return all
}

func objectName(o game.RestoredObject) string {
	return cli.Cell(o.Collection) + "/" + cli.Cell(o.Key)
}

// printPurchases names a player's later purchases, and every object that may hold their goods.
func printPurchases(w io.Writer, p *game.RestoredPlayer) {
	var kept, lost, others, products []string
	for _, o := range p.Objects {
		switch {
		case o.Action == "keep" && o.Bought:
			kept = append(kept, objectName(o))
		case o.Action == "keep": // for a decision of staff
		case o.Bought:
			lost = append(lost, objectName(o))
		case len(p.Purchases) > 0:
			others = append(others, objectName(o))
		}
	}
	for _, product := range p.Purchases {
		products = append(products, cli.Cell(product))
	}
	say := func(format string, names []string) {
		if len(names) > 0 {
			fmt.Fprintf(w, "%s: "+format+"\n", grid.ID(p.User), strings.Join(names, ", "))
		}
	}
	say("purchases since the backup: %s", products)
	say("keeping what a purchase granted, unless you add --overwrite-purchases: %s", kept)
	say("the restore undoes what a purchase granted, so grant it again: %s", lost)
	say("check whether the restore removes purchased goods from: %s", others)
}
