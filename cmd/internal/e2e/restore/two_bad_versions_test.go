package restore_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

const (
	bothVersions = " --version 2 --version 3"
	cheatedScore = 999_999
	rightGift    = 50
)

// twoBadVersions is an incident in the game of duel_test.go.
type twoBadVersions struct {
	*duelGame
	backup   string
	cheater  *duelist // staff remove a score of this player after the backup
	refunded *duelist // support refunds this player's overcharge by hand
}

// TestTwoBadVersions follows docs/operate/bad-deploy.md on three nodes. The search must find all victims, nobody else
// may change, and the report must have every difference from the model that remains.
func TestTwoBadVersions(t *testing.T) {
	t.Parallel()
	in := &twoBadVersions{duelGame: startDuelGame(t), backup: filepath.Join(t.TempDir(), "before.throng")}
	in.cheater = in.duelists[absentees]
	in.refunded = in.duelists[absentees+1]
	in.playGoodVersion()
	in.playBadVersions()

	in.command("admin maintenance close --grace 0s --message Repairs")
	var rollback admin.Modules
	in.decode("script rollback 1", &rollback)
	if stopped := rollback.StoppedGifts; len(stopped) != 1 || stopped[0].Name != "spring" {
		t.Errorf("the rollback has stopped the gifts %+v", stopped)
	}
	in.checkSearch()
	in.correctWallets()
	in.preview("admin damage restore " + in.backup + " --version 3 --function shop")
	in.preview("admin damage restore " + in.backup + " --version 2 --board weekly")
	var report finalReport
	in.decode("admin damage report"+bothVersions, &report)
	in.command("admin maintenance open")
	in.compare(&report, in.sendRightGift())
}

func (in *twoBadVersions) command(line string) string {
	in.Helper()
	return string(in.throng(in.random.IntN(3), strings.Fields(line)...))
}

// preview runs a command after its preview.
func (in *twoBadVersions) preview(line string) {
	in.Helper()
	in.command(line + " --dry-run")
	in.command(line)
}

func (in *twoBadVersions) decode(line string, into any) {
	in.Helper()
	program.Must(in, json.Unmarshal([]byte(in.command(line+" -o json")), into))
}

func (in *twoBadVersions) playGoodVersion() {
	in.play(in.duelists, 200)
	in.finishAll()
	in.finish(in.startDuel(in.cheater, in.refunded), cheatedScore)
	in.command("backup " + in.backup)
	for _, p := range in.duelists {
		clear(p.paidFor)
	}
	in.command(fmt.Sprintf("admin score remove weekly %v --yes", in.cheater.User()))
	in.cheater.right.Score = 0
	for _, p := range in.duelists[:absentees] {
		p.Close()
	}
	in.play(in.duelists[absentees:], 60)
}

// playBadVersions keeps duels running across both deploys and a restart.
func (in *twoBadVersions) playBadVersions() {
	online := in.duelists[absentees:]
	in.deploy(2)
	in.play(online, 100)
	in.finish(in.startDuel(in.cheater, in.refunded), 50)
	in.sendBadGift(online)
	in.shop(in.refunded, "potion")
	in.command(fmt.Sprintf("admin wallet update %v coins=60 --reason overcharged", in.refunded.User()))
	in.refunded.actual["coins"] += 60
	in.play(online, 50)

	in.deploy(3)
	restarted := in.cluster.Nodes[1]
	program.Must(in, restarted.Stop(in.Context()))
	program.Must(in, restarted.Rejoin(in.Context()))
	in.finishAll()
	in.play(online, 150)
	in.finishAll()
}

func (in *twoBadVersions) checkSearch() {
	var rows []damageRow
	in.decode("admin damage list"+bothVersions, &rows)
	victims := 0
	for _, p := range in.duelists {
		for function := range p.damagedBy {
			if !hasPlayer(rows, function, p) {
				in.Errorf("the search misses what %s has done to %s", function, p.name)
			}
		}
		if !p.ranBadCode && hasPlayer(rows, "", p) {
			in.Errorf("the search finds %s, who has not played", p.name)
		}
		victims += min(len(p.damagedBy), 1)
	}
	in.Logf("%d of %d players are victims", victims, len(in.duelists))
}

// hasPlayer reports whether a function's rows list a player. An empty name stands for all functions.
func hasPlayer(rows []damageRow, function string, p *duelist) bool {
	return slices.ContainsFunc(rows, func(row damageRow) bool {
		return (function == "" || row.Function == function) && slices.Contains(row.Users, p.User().String())
	})
}

func (in *twoBadVersions) correctWallets() {
	const reverse = "admin damage reverse --function "
	const prices = reverse + "shop --version 2 --instead coins=-30"
	rules := []string{
		reverse + "match:duel --version 2 --instead coins=100",
		reverse + "match:duel --version 3 --instead gems=coins",
		reverse + "order --version 3 --instead gems=500",
		reverse + "event --version 2",
		prices + " --players " + in.fileOfUnmarked(prices),
	}
	for _, i := range in.random.Perm(len(rules)) {
		in.preview(rules[i])
	}
}

// fileOfUnmarked lists the players that the preview of a rule does not mark. It must mark only the refund by hand.
func (in *twoBadVersions) fileOfUnmarked(rule string) string {
	var preview game.ReversedWallets
	in.decode(rule+" --dry-run", &preview)
	var list strings.Builder
	for _, w := range preview.Wallets {
		user := grid.ID(w.User)
		if isMarked := w.Doubt != ""; isMarked != (user == in.refunded.User()) {
			in.Errorf("the preview marks %v with %q", user, w.Doubt)
		}
		if w.Doubt == "" {
			fmt.Fprintln(&list, user)
		}
	}
	path := filepath.Join(in.TempDir(), "players.csv")
	program.Must(in, os.WriteFile(path, []byte(list.String()), 0o600))
	return path
}

// sendRightGift returns what the players have once it has arrived. It brings a petal, which shows that.
func (in *twoBadVersions) sendRightGift() map[*duelist]holdings {
	for i, p := range in.duelists[:absentees] {
		in.connect(p, i%3)
	}
	in.command(fmt.Sprintf("admin gift send spring-2 --everyone --amount coins=%d --amount petals=1 "+
		"--subject Spring --yes", rightGift))
	all := map[*duelist]holdings{}
	for _, p := range in.duelists {
		p.right.Wallet["coins"] += rightGift
		p.right.Wallet["petals"] = 1
		program.Eventually(in, "the right gift", func() bool {
			all[p] = in.holdingsOf(p)
			return all[p].Wallet["petals"] > 0
		})
	}
	return all
}

// finalReport is the output of "damage report".
type finalReport struct {
	Wallets  []game.ReviewedWallet
	Restored []damageRow
	Restores []game.ReviewedRestore
}

func (r *finalReport) walletOf(p *duelist) (found game.ReviewedWallet) {
	for _, w := range r.Wallets {
		if w.User == route.ID(p.User()) {
			found = w
		}
	}
	return found
}

func (r *finalReport) restoreOf(p *duelist) (found game.ReviewedRestore) {
	for _, x := range r.Restores {
		if x.User == route.ID(p.User()) {
			found = x
		}
	}
	return found
}

// spentOn returns the coins of the payments that the report names for an item.
func (r *finalReport) spentOn(p *duelist, item string) (coins int64) {
	paid := r.restoreOf(p).Paid
	if paid == nil {
		return 0
	}
	for _, payment := range paid.Goods {
		if slices.Contains(payment.Objects, game.TouchTarget{Collection: "items", Key: item}) {
			coins += int64(payment.Spent["coins"])
		}
	}
	return coins
}

func (in *twoBadVersions) compare(r *finalReport, all map[*duelist]holdings) {
	var wallets, inventories, scores int
	for _, p := range in.duelists {
		has := all[p]
		in.compareWallet(r, p, has.Wallet)
		in.compareItems(r, p, has.Items)
		in.compareScore(r, p, has.Score)
		if !maps.Equal(has.Wallet, p.right.Wallet) {
			wallets++
		}
		if !maps.Equal(has.Items, p.right.Items) {
			inventories++
		}
		if has.Score != p.right.Score {
			scores++
		}
	}
	in.Logf("%d wallets, %d inventories and %d scores differ from the model", wallets, inventories, scores)
}

func (in *twoBadVersions) compareWallet(r *finalReport, p *duelist, has counts) {
	reported := r.walletOf(p)
	if p == in.refunded {
		if reported.Doubt == "" {
			in.Errorf("the report does not mark %s, who was refunded by hand", p.name)
		}
		return
	}
	if !maps.Equal(has, p.right.Wallet) {
		in.Errorf("%s has %v, want %v", p.name, has, p.right.Wallet)
	}
	for currency, forgiven := range p.forgiven {
		if said := int64(reported.Forgiven[currency]); said != forgiven {
			in.Errorf("%s was forgiven %d %s, but the report says %d", p.name, forgiven, currency, said)
		}
	}
}

func (in *twoBadVersions) compareItems(r *finalReport, p *duelist, has counts) {
	for item, right := range p.right.Items {
		switch {
		case has[item] == right:
		case has[item] > right || !hasPlayer(r.Restored, "shop", p):
			in.Errorf("%s has %d of %d %ss, which the report does not explain", p.name, has[item], right, item)
		case r.spentOn(p, item) < p.paidFor[item]:
			in.Errorf("%s has lost %ss that cost %d coins, but the report has %d",
				p.name, item, p.paidFor[item], r.spentOn(p, item))
		}
	}
}

func (in *twoBadVersions) compareScore(r *finalReport, p *duelist, has int64) {
	isDecided := len(r.restoreOf(p).Decisions) > 0
	isExplained := isDecided || hasPlayer(r.Restored, "match:duel", p)
	if has > p.right.Score || has < p.right.Score && !isExplained {
		in.Errorf("%s has the score %d, want %d", p.name, has, p.right.Score)
	}
	if isDecided != (p == in.cheater) {
		in.Errorf("the report has the decisions %+v about %s", r.restoreOf(p).Decisions, p.name)
	}
}
