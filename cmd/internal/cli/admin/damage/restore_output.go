package damage

import (
	"cmp"
	"fmt"
	"io"
	"slices"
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
		printStoreChanges(w, p.User, p.StoreChanges)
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

// printPurchases names a player's later purchases and refunds, and every object that may hold
// their goods.
func printPurchases(w io.Writer, p *game.RestoredPlayer) {
	damaged := map[string]bool{} // the objects whose goods printStoreChanges names as lost
	unexplained := slices.Clone(p.Purchases)
	for _, c := range p.StoreChanges {
		if c.Cause == game.CausePurchase {
			damaged[targetName(c.TouchTarget)] = true
			unexplained = slices.DeleteFunc(unexplained,
				func(product string) bool { return slices.Contains(c.Products, product) })
		}
	}
	var kept, lost, others, written []string
	for _, o := range p.Objects {
		name := objectName(o)
		if o.Action == "write" && len(p.Refunds) > 0 {
			written = append(written, name)
		}
		switch {
		case o.Action == "keep" && o.Bought && !damaged[name]:
			kept = append(kept, name)
		case o.Action == "keep": // another line says why
		case o.Bought:
			lost = append(lost, name)
		case len(unexplained) > 0:
			others = append(others, name)
		}
	}
	say := func(format string, names []string) {
		if len(names) > 0 {
			fmt.Fprintf(w, "%s: "+format+"\n", grid.ID(p.User), strings.Join(names, ", "))
		}
	}
	say("purchases since the backup: %s", cells(p.Purchases))
	say("keeping what a purchase granted, unless you add --overwrite-purchases: %s", kept)
	say("the restore undoes what a purchase granted, so grant it again: %s", lost)
	say("check whether the restore removes purchased goods from: %s", others)
	say("refunds since the backup: %s", cells(p.Refunds))
	say("check whether the restore brings back refunded goods in: %s", written)
}

func cells(texts []string) (all []string) {
	for _, text := range texts {
		all = append(all, cli.Cell(text))
	}
	return all
}

// notificationTexts describes each outcome of a game.StoreChange that a notification has caused.
var notificationTexts = map[string]string{
	game.DecisionKept: "it is kept, unless you add --overwrite-purchases",
	game.DecisionNotRepaired: "it is NOT REPAIRED, although the code wrote to it later: " +
		"correct it by hand",
	game.DecisionOverwritten: "the restore undoes that change",
}

func printStoreChanges(w io.Writer, user route.ID, all []game.StoreChange) {
	for _, c := range all {
		object := targetName(c.TouchTarget)
		products := cmp.Or(some(cells(c.Products)), "unknown product")
		if c.Cause == game.CausePurchase {
			fmt.Fprintf(w, "%s: a purchase (%s) granted %s after the backup, and the code wrote "+
				"to it later; it is NOT REPAIRED: grant the goods again by hand\n",
				grid.ID(user), products, object)
			continue
		}
		fmt.Fprintf(w, "%s: a store's refund or notification (%s) changed %s; %s\n",
			grid.ID(user), products, object, notificationTexts[c.Outcome])
	}
}
