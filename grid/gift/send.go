package gift

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/wallet"
)

// SendRequest sends a gift. Repeating it has no effect while the gift is active.
//
//codec:generate request read=readSend required=3
type SendRequest struct {
	Name    string         `audit:"target"`         // unique among all gifts, such as "outage-may"
	Amounts wallet.Amounts `codec:"wallet.amounts"` // the amount of each currency, above 0
	Subject string         `audit:"detail"`         // the notification's subject
	Content string         // the notification's JSON object; defaults to {}
	Code    int            // the notification's code; defaults to 1
	// how long players can receive it; defaults to 365
	Days     int       `audit:"detail"`
	Users    []grid.ID `codec:"users=UsersMax"` // the players who get the gift, who must all exist
	Everyone bool      `audit:"detail"`         // send it to all players, instead of Users
	DryRun   bool      // only check the request
}

// check validates a request, without looking up its players.
func (r *SendRequest) check(s *grid.Services) error {
	if r.Name == "" {
		return fault.New(fault.InvalidArgument, "a gift needs a name")
	} else if r.Everyone == (len(r.Users) > 0) { // an empty list of winners must not pay everyone
		return fault.New(fault.InvalidArgument, "a gift needs either users or everyone")
	} else if r.Days < 0 || r.Days > DaysMax {
		return fault.New(fault.InvalidArgument, "a gift lasts 1 to %d days", DaysMax)
	} else if len(r.Amounts) == 0 || slices.Min(slices.Collect(maps.Values(r.Amounts))) <= 0 {
		return fault.New(fault.InvalidArgument, "a gift needs amounts, which must be above 0")
	} else if len(r.Content) > notification.ContentBytesMax {
		return fault.OverLimit("a gift's content has up to %d bytes", notification.ContentBytesMax)
	}
	return cmp.Or(grid.CheckText("name", r.Name), wallet.CheckGrant(s, r.Amounts),
		r.gift(0).notification().Check())
}

func (r *SendRequest) gift(now int64) *Gift {
	life := time.Duration(cmp.Or(r.Days, defaultDays)) * 24 * time.Hour
	return &Gift{Name: r.Name, Ends: now + life.Microseconds(), Amounts: r.Amounts,
		Subject: r.Subject, Content: cmp.Or(r.Content, "{}"), Code: cmp.Or(r.Code, 1),
		Listed: len(r.Users), Sent: now}
}

// withoutAccount returns the users who have no account.
func withoutAccount(
	ctx context.Context, calls grid.Calls, users []grid.ID,
) (unknown []grid.ID, _ error) {
	for some := range slices.Chunk(users, 1000) {
		accounts, err := (&account.Client{Calls: calls}).Many(ctx, some, nil)
		if err != nil {
			return nil, err
		}
		found := make(map[grid.ID]bool, len(accounts))
		for _, x := range accounts {
			found[x.User] = true
		}
		unknown = append(unknown,
			slices.DeleteFunc(slices.Clone(some), func(id grid.ID) bool { return found[id] })...)
	}
	return unknown, nil
}

func (s service) send(ctx context.Context, c *grid.Caller, r *SendRequest) (sent Gift, _ error) {
	if err := r.check(s.Services); err != nil {
		return sent, err
	}
	slices.SortFunc(r.Users, func(a, b grid.ID) int { return bytes.Compare(a[:], b[:]) })
	r.Users = slices.Compact(r.Users)
	if unknown, err := withoutAccount(ctx, s.Calls, r.Users); err != nil {
		return sent, err
	} else if len(unknown) > 0 {
		return sent, fault.New(fault.NotFound,
			"nothing was sent: %d users have no account, such as %v", len(unknown), unknown[0])
	}
	g := Record{Gift: *r.gift(s.Clock.Micros())}
	if err := s.setOrigin(ctx, &g, c.Source); err != nil {
		return sent, err
	}
	l := list{name: g.Name, expires: g.Ends}
	for _, user := range r.Users {
		l.users = append(l.users, user[:]...)
	}
	// An error would keep modules from loading, or end a match or a job halfway through its payout.
	tolerant := g.RolledBack || g.Function == grid.StartupFunction || job.Recorded(ctx)
	err := s.Records.Update(ctx, func(tx record.Tx) error {
		v, was, err := loadForChange(tx, g.Name)
		switch {
		case err != nil:
			return err
		case was == nil:
			sent, err = store(tx, v, g, &l, r.DryRun)
			return err
		}
		sent = was.Gift
		if was.RolledBack && tolerant {
			return nil
		}
		return checkRepeat(tx, was, g.Gift, &l)
	})
	if s.Gifts != nil && err == nil {
		s.Gifts.Refresh(ctx) // at least this node delivers at once
	}
	return sent, err
}

// loadForChange reads the row of versions, which serialises the writers, and then a gift or nil.
func loadForChange(tx record.Tx, name string) (version, *Record, error) {
	counter, err := tx.Get(versions, record.Uint(0))
	if err != nil {
		return version{}, nil, err
	}
	row, err := tx.Get(gifts, record.String(name))
	if err != nil || row == nil {
		return versionOf(counter), nil, err
	}
	g, err := parseRecord(row)
	return versionOf(counter), &g, err
}

// store stores a new gift. A gift of rolled-back modules is stored as stopped.
func store(tx record.Tx, v version, g Record, l *list, dryRun bool) (Gift, error) {
	all, err := active(tx, g.Sent)
	listed := g.Listed
	for i := range all {
		listed += all[i].Listed
	}
	if err == nil && (len(all) >= ActiveMax || listed > ListedMax) {
		err = fault.New(fault.ResourceExhausted,
			"%d gifts are active, which list %d players: stop an old one", len(all),
			listed-g.Listed)
	}
	if g.RolledBack {
		g.Ends = g.Sent
		g.Stopped = true
	}
	if err != nil || dryRun {
		return g.Gift, err
	}
	v.gifts++
	v.changes++
	g.Number = v.gifts
	if g.Listed > 0 {
		err = tx.Put(lists, l.row())
	}
	return g.Gift, cmp.Or(err, tx.Put(gifts, g.row()), tx.Put(versions, v.row()))
}

// checkRepeat returns an error unless g and its list repeat the stored gift, which is still active.
// The origins may differ, because every version of the modules may repeat a gift.
func checkRepeat(tx record.Tx, was *Record, g Gift, l *list) error {
	if was.RolledBack {
		return fault.New(fault.AlreadyExists,
			"the gift %q was stopped by a rollback of the modules: choose another name", g.Name)
	}
	if was.Stopped || was.Ends <= g.Sent {
		return fault.New(fault.AlreadyExists, "the gift %q has ended: choose another name", g.Name)
	}
	var users list
	row, err := tx.Get(lists, record.String(g.Name))
	if row != nil {
		users, err = parseList(row)
	}
	g.Number, g.Sent, g.Ends = was.Number, was.Sent, was.Sent+g.Ends-g.Sent
	if err == nil && (!reflect.DeepEqual(was.Gift, g) || !bytes.Equal(users.users, l.users)) {
		err = fault.New(fault.AlreadyExists, "another gift is named %q", g.Name)
	}
	return err
}

// StopRequest names a gift. Stopping it again has no effect.
//
//codec:generate request read=readStop
type StopRequest struct {
	Name string `audit:"target"` // the gift's name
}

func (s service) stop(ctx context.Context, _ *grid.Caller, r *StopRequest) (Gift, error) {
	return end(ctx, s.Services, r.Name, byRequest)
}

// A cause is the reason why a gift is stopped.
type cause int

const (
	byRequest cause = iota
	byRollback
)

// end stops a gift, unless it has ended.
func end(ctx context.Context, s *grid.Services, name string, why cause) (ended Gift, _ error) {
	now := s.Clock.Micros()
	err := s.Records.Update(ctx, func(tx record.Tx) error {
		v, g, err := loadForChange(tx, name)
		if err != nil || g == nil {
			return cmp.Or[error](err, fault.New(fault.NotFound, "there is no gift %.255q", name))
		}
		ended = g.Gift
		if g.Stopped || g.Ends <= now {
			return nil
		}
		g.Ends = now
		g.Stopped = true
		g.RolledBack = why == byRollback
		ended = g.Gift
		v.changes++
		// After a rollback, the list shows who should get the right gift.
		if !g.RolledBack {
			err = tx.Delete(lists, g.key()...)
		}
		return cmp.Or(err, tx.Put(gifts, g.row()), tx.Put(versions, v.row()))
	})
	return ended, err
}

// Waiting reports whether a gift is still being delivered, and returns the players on its list.
func Waiting(
	ctx context.Context, s *grid.Services, name string,
) (active bool, users []grid.ID, err error) {
	var l list
	err = s.Records.View(ctx, func(v record.Reader) error {
		g, err := v.Get(gifts, record.String(name))
		row, unread := v.Get(lists, record.String(name))
		active = recordOf(g).Ends > s.Clock.Micros()
		if err = cmp.Or(err, unread); err == nil {
			l, err = parseList(row)
		}
		return err
	})
	for id := range slices.Chunk(l.users, len(grid.ID{})) {
		users = append(users, grid.ID(id))
	}
	return active, users, err
}
