package gift

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"sort"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/wallet"
)

// roster is a node's immutable copy of the active gifts.
type roster struct {
	version
	entries []entry        // in the order of their numbers
	served  func() *served // shared by successive rosters
	// rolledBack names the gifts that were taken out of entries, and are yet to be stopped.
	rolledBack []string
}

type entry struct {
	Record
	users []byte // see list.users
}

func (e *entry) includes(user grid.ID) bool {
	_, found := sort.Find(len(e.users)/len(user), func(i int) int {
		return bytes.Compare(user[:], e.users[i*len(user):][:len(user)])
	})
	return found || e.Listed == 0
}

// loadRoster returns the current roster, which is old itself if nothing has changed.
func loadRoster(from record.Reader, old *roster, now int64) (*roster, error) {
	row, err := from.Get(versions, record.Uint(0))
	r := &roster{version: versionOf(row), served: old.served}
	ended := func(e entry) bool { return e.Ends <= now }
	if err != nil || r.version == old.version && !slices.ContainsFunc(old.entries, ended) {
		return old, err
	}
	all, err := active(from, now)
	slices.SortFunc(all, func(a, b Record) int { return cmp.Compare(a.Number, b.Number) })
	for i := 0; i < len(all) && err == nil; i++ {
		var l list
		same := func(e entry) bool { return e.Number == all[i].Number && e.Ends == all[i].Ends }
		if at := slices.IndexFunc(old.entries, same); at >= 0 {
			l.users = old.entries[at].users
		} else if all[i].Listed > 0 {
			row, err = from.Get(lists, all[i].key()...)
			if err == nil {
				l, err = parseList(row)
			}
		}
		r.entries = append(r.entries, entry{all[i], l.users})
	}
	return r, err
}

// giftsFor returns the gifts that are for everyone, or that list the user.
func (r *roster) giftsFor(user grid.ID) (all []*Record) {
	for i := range r.entries {
		if r.entries[i].includes(user) {
			all = append(all, &r.entries[i].Record)
		}
	}
	return all
}

// deliver gives a user the gifts in due that the user has not received.
func (d *Deliverer) deliver(ctx context.Context, due []*Record, user grid.ID) error {
	s := d.services
	x, err := (&account.Client{Calls: s.Calls}).Get(ctx, user)
	if fault.CodeOf(err) == fault.NotFound {
		return nil
	} else if err != nil {
		return err
	}
	sentSince := func(g *Record) bool { return g.Sent >= x.CreatedMicros() }
	if x.Version == account.FirstVersion && !slices.ContainsFunc(due, sentSince) {
		return nil // a new account, because a restored one has a later version
	}
	rows, err := tables.GetMany(ctx, s.Records, claims, []record.Value{record.UUID(user)})
	if err != nil {
		return err
	}
	c, err := parseClaim(rows[0])
	for i := 0; i < len(due) && err == nil; i++ {
		if due[i].Number > c.last && due[i].Sent >= cmp.Or(c.since, x.CreatedMicros()) {
			err = d.claim(ctx, due[i], user)
		}
	}
	return err
}

// claim delivers one gift, unless the user has received it meanwhile or it has ended. A wallet that
// cannot take the gift forfeits it, so that it does not hold up later gifts.
func (d *Deliverer) claim(ctx context.Context, g *Record, user grid.ID) error {
	n, p := g.notification(), new(record.Plan)
	p.Get(claims, record.UUID(user))
	p.Get(wallet.Table, record.UUID(user))
	p.Share(gifts, g.key()...)
	notification.Plan(p, user, n.ID)
	metadata, _ := json.Marshal(map[string]string{"gift": g.Name}) // strings always encode
	var granted bool
	var refused error
	err := outbox.Update(ctx, d.services, p, func(tx *outbox.Tx) error {
		granted, refused = false, nil
		claimed, err := tx.Get(claims, record.UUID(user))
		row, unread := tx.Get(gifts, g.key()...)
		current, damaged := parseRecord(row)
		if err = cmp.Or(err, unread, damaged); err != nil || claimOf(claimed).last >= g.Number ||
			current.Stopped || current.Ends <= tx.Now {
			return err
		}
		err = wallet.Apply(tx.Tx, d.services, tx.Now,
			wallet.Change{User: user, Amounts: g.Amounts, Metadata: string(metadata)},
			wallet.Order{Source: g.Source(), Time: g.Sent, Listed: g.Listed > 0})
		if granted = err == nil; granted {
			err = notification.Add(tx, n, user)
		} else if e := fault.Of(err); e.Code == fault.OutOfRange ||
			e.Code == fault.FailedPrecondition ||
			e.Code == fault.ResourceExhausted && e.Retry == 0 {
			refused, err = err, nil
		}
		if err != nil {
			return err
		}
		c, err := parseClaim(claimed)
		return cmp.Or(err, tx.Put(claims, (&claim{user, g.Number, c.since}).row()))
	})
	if err == nil && granted {
		d.delivered.Add(1)
	} else if err == nil && refused != nil {
		d.log.Warn("a player's wallet cannot take a gift", "gift", g.Name, "user", user,
			"error", refused)
	}
	return err
}
