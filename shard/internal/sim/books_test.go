package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/wallet"
)

// settle waits until all tables have ended by themselves. It then compares their histories with what the players have
// seen, and with the wallets.
func (c *casino) settle() {
	if !c.isOpen() {
		return
	}
	c.w.await(settleWithin, c.remainingTables)
	if c.w.failed() != nil {
		return
	}
	b := c.closeBooks()
	b.checkEndings()
	b.checkShown()
	b.checkCalls()
	b.checkWallets()
	if c.outage != nil {
		b.checkScores()
	}
}

// books is a copy of the casino's records, so that the checks can wait for the database without its lock.
type books struct {
	w        *world
	gamblers []*gambler
	tables   []tableLog
	shown    []sighting
	answers  []callAnswer
}

func (c *casino) closeBooks() *books {
	c.mu.Lock()
	defer c.mu.Unlock()
	b := &books{w: c.w, gamblers: c.gamblers, shown: c.shown, answers: c.answers}
	for _, t := range c.tables {
		b.tables = append(b.tables, *t)
	}
	return b
}

// remainingTables reports the match records that are not the arena's. It counts them, because no request finds the
// record of a match that is closed but not settled.
func (c *casino) remainingTables() string {
	w := c.w
	var records int64
	for shard, s := range w.topology().Shards {
		if s.Retired() {
			continue
		}
		count, isServed := w.matchRecords(shard)
		if !isServed {
			return fmt.Sprintf("shard %d has no leader", shard)
		}
		records += count
	}
	w.arena.mu.Lock()
	bouts := slices.SortedFunc(maps.Keys(w.arena.bouts), func(a, b grid.ID) int { return slices.Compare(a[:], b[:]) })
	w.arena.mu.Unlock()
	for _, id := range bouts {
		entry, _ := w.fighters[0].read(grid.Leader, authoritative.KindGet, &authoritative.GetRequest{ID: id})
		if entry != nil {
			records--
		}
	}
	if records != 0 {
		return fmt.Sprintf("the records of %d tables remain", records)
	}
	return ""
}

// matchRecords returns how many authoritative matches a shard's leader has stored.
func (w *world) matchRecords(shard int) (count int64, isServed bool) {
	for _, n := range w.nodes {
		at, _ := n.running()
		if at == nil || !at.Shards.Serving(shard) {
			continue
		}
		if m := at.Shards.Machine(shard); m != nil {
			sizes := m.Sizes()
			return sizes.Of("authoritative_matches").Count, true
		}
	}
	return 0, false
}

// checkEndings checks that only the game's own error has made a table fail.
func (b *books) checkEndings() {
	for number, t := range b.tables {
		if t.result == nil {
			continue
		}
		hasFailed := t.result.reason == "failed"
		showsThrow := t.result.Moves[len(t.result.Moves)-1].What == "misdeal"
		// A durable table undoes a step that throws before it has paid, and the operator may end
		// a table while its last step waits.
		mayBeUndone := t.isDurable && t.hasThrown
		wasInterrupted := showsThrow && t.result.reason == "stopped"
		isRight := hasFailed == showsThrow || hasFailed && mayBeUndone || wasInterrupted
		b.w.failIf(!isRight, "table %d has the wrong reason for its end: %+v", number, *t.result)
		b.w.count("tables that ended as "+t.result.reason, 1)
		if !t.isDurable && len(t.result.prizes) > 0 {
			b.w.count("payouts of tables that are not durable", 1)
		}
	}
}

// checkShown checks that each view of a durable table is part of its final history.
func (b *books) checkShown() {
	for _, s := range b.shown {
		t := b.tables[s.Table]
		switch {
		case !t.isDurable:
		case t.result == nil:
			b.w.failIf(true, "table %d has had players, and has never run ended", s.Table)
		default:
			isKept := s.Moves <= len(t.result.Moves) && t.result.viewAt(s.Moves) == s.view
			b.w.failIf(!isKept, "%s has shown a state that was undone: %+v is not in %+v", s.in, s.view, *t.result)
			b.w.count("states shown in "+s.in, 1)
		}
	}
}

// checkCalls checks that the durable tables have applied each call at most once, in order, and as it was answered.
func (b *books) checkCalls() {
	applied := map[callID]view{}
	latest := map[string]uint64{} // by caller
	for _, t := range b.tables {
		if !t.isDurable || t.result == nil {
			continue
		}
		for i, m := range t.result.Moves {
			if m.What != "hit" {
				continue
			}
			_, isRepeated := applied[m.Call]
			b.w.failIf(isRepeated, "the call %v was applied twice: %+v", m.Call, *t.result)
			b.w.failIf(m.Call.Number < latest[m.Call.Caller], "the call %v was applied out of order: %+v",
				m.Call, *t.result)
			applied[m.Call] = t.result.viewAt(i + 1)
			latest[m.Call.Caller] = m.Call.Number
		}
	}
	for _, a := range b.answers { // an error has the zero view, as a call that was not applied has
		b.w.failIf(applied[a.call] != a.view, "the call %v was answered with %+v %q, but the history has %+v",
			a.call, a.view, a.err, applied[a.call])
	}
	b.w.count("calls answered", len(b.answers))
}

// duePayments counts the payments in the tables' histories and prizes.
func (b *books) duePayments() map[payment]int {
	due := map[payment]int{}
	for _, t := range b.tables {
		if t.result == nil {
			continue
		}
		for i, m := range t.result.Moves {
			if m.Coins != 0 {
				due[t.result.paymentFor(i, m)]++
			}
		}
		for _, prize := range t.result.prizes {
			due[prize]++
		}
	}
	return due
}

// checkWallets checks that the ledgers have exactly the payments that are due, and that no coin is made or lost.
func (b *books) checkWallets() {
	w := b.w
	due := b.duePayments()
	var surplus int64
	for n, g := range b.gamblers {
		want := gamblersCoins[n]
		for _, p := range b.ledger(g.user) {
			w.failIf(b.tables[p.Table].result == nil, "table %d has made the payment %+v, and has never run ended",
				p.Table, p)
			w.failIf(due[p] == 0, "the payment %+v is in a ledger more often than in the table's history", p)
			due[p]--
			want += p.Coins
			w.count("payments of tables", 1)
		}
		has := b.balance(g.user)
		w.failIf(has != want, "%v has %d coins, but %d according to the histories", g.user, has, want)
		surplus += has - gamblersCoins[n]
	}
	var unpaid []string
	for p, times := range due {
		if times > 0 {
			unpaid = append(unpaid, fmt.Sprintf("%+v", p))
		}
	}
	slices.Sort(unpaid)
	w.failIf(surplus != 0, "the stakes differ from the prizes: the wallets have gained %d coins; unpaid are %v",
		surplus, unpaid)
	w.failIf(len(unpaid) > 0, "the payments %v were never made", unpaid)
}

func (b *books) balance(user grid.ID) int64 {
	amounts, err := wallet.OfUser(context.Background(), b.w.records, user)
	b.w.failIf(err != nil, "read a wallet: %v", err)
	return amounts[currency]
}

// ledger returns the payments in a user's ledger, with the amounts that the wallet has really gained.
func (b *books) ledger(user grid.ID) (all []payment) {
	r := wallet.LedgerRequest{User: user}
	for {
		reply, err := b.w.fighters[0].asBackend(wallet.KindLedger, &r)
		b.w.failIf(err != nil, "read a ledger: %v", err)
		page, err := wallet.Ledger.Decode(new(pack.NewCursor(reply)))
		b.w.failIf(err != nil, "decode a ledger: %v", err)
		for _, e := range page.Entries {
			var p payment
			err := json.Unmarshal([]byte(e.Metadata), &p)
			b.w.failIf(err != nil, "decode a payment: %v", err)
			p.User = user.String()
			p.Coins = e.Amounts[currency]
			all = append(all, p)
		}
		if len(page.Next) == 0 {
			return all
		}
		r.Cursor = page.Next
	}
}
