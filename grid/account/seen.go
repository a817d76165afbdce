package account

import (
	"context"
	"encoding/binary"
	"errors"
	"math"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// The last day of play has a table of its own. In the account's row, each new day would have to
// wait for the gateways' caches, and would make a checkpoint write the accounts again.

// seenLevel is the feature level from which slots record the last day of play, and idle guests can
// be removed.
const seenLevel = 6

// neverIdleLevel is the feature level from which kindUse with body.flag records lastDay.
const neverIdleLevel = 8

// lastDay stands in for the day of play of a user who must never count as idle.
const lastDay = math.MaxUint32

const (
	kindUse      grid.Kind = 0x05c0 // records the day, and cancels a guest's pending removal
	kindLastSeen grid.Kind = 0x05c1 // queries the day; the body is a call.UserQuery

	dayBytes = 4
)

// DayOf returns the number of the UTC day of a time in Unix microseconds. Day 0 stands for an
// unknown day, so it is never returned.
func DayOf(micros int64) int64 { return 1 + max(micros, 0)/(24*time.Hour).Microseconds() }

// day returns the last day on which a user has played, or 0 if that was before seenLevel.
func (a *Accounts) day(user grid.ID) int64 {
	value, found := a.seen.get(string(user[:]))
	if !found {
		return 0
	}
	return int64(binary.BigEndian.Uint32([]byte(value)))
}

// Seen records the day, if the user has an account. Sessions call it through grid.Turn.Users.
func (a *Accounts) Seen(t *grid.Turn, user grid.ID) {
	today := DayOf(t.Stamp)
	if t.FeatureLevel < seenLevel || a.day(user) == today || a.day(user) == lastDay {
		return
	}
	if _, found := a.users.get(string(user[:])); !found {
		return
	}
	a.setDay(user, today)
}

func (a *Accounts) setDay(user grid.ID, day int64) {
	var value [dayBytes]byte
	binary.BigEndian.PutUint32(value[:], uint32(day))
	a.seen.set(string(user[:]), string(value[:]))
}

func (a *Accounts) forgetDay(user grid.ID) {
	if a.day(user) != 0 {
		a.seen.set(string(user[:]), "")
	}
}

// rewindSeen sets back the days that a wrong clock has put in the future.
func (a *Accounts) rewindSeen(t *grid.Turn) {
	var users []grid.ID
	a.seen.all(func(row string) bool {
		user := userOf(row)
		if a.day(user) > DayOf(t.Stamp) {
			users = append(users, user)
		}
		return true
	})
	for _, user := range users {
		a.Seen(t, user)
	}
}

// userOf returns the key of a row of Accounts.users or Accounts.seen.
func userOf(row string) (user grid.ID) {
	copy(user[:], row)
	return user
}

// seenKey returns the key length of a row of Accounts.seen, or 0 if the row is invalid.
func seenKey(row string) int {
	if len(row) != len(nobody)+dayBytes {
		return 0
	}
	return len(nobody)
}

//codec:generate reply
type dayReply struct{ day int64 }

func (a *Accounts) lastSeen(q call.UserQuery) (dayReply, error) {
	return dayReply{a.day(q.User)}, nil
}

// use applies kindUse.
func (a *Accounts) use(t *grid.Turn, x *Account, r body) error {
	if x.removal == locked {
		return errRemoving
	}
	a.setRemoval(t, x, kept)
	a.Seen(t, x.User)
	if r.flag && t.FeatureLevel >= neverIdleLevel {
		a.setDay(x.User, lastDay)
	}
	return nil
}

// NeverIdle keeps a user from ever being removed as an idle guest. It ignores an unknown user.
func (c *Client) NeverIdle(ctx context.Context, user grid.ID) error {
	r := body{user: user, flag: true}
	_, err := c.Calls.Repeat(ctx, grid.SlotOf(user[:]), kindUse, r.append(nil))
	if user == nobody || fault.CodeOf(err) == fault.NotFound {
		return nil
	}
	return err
}

func (c *Client) use(ctx context.Context, user grid.ID) error {
	r := body{user: user}
	_, err := c.Calls.Repeat(ctx, grid.SlotOf(user[:]), kindUse, r.append(nil))
	return err
}

// played is called when a player logs in or uses a token, neither of which writes to the slot. The
// node passes a guest to RecordSeen later. Only a guest who is about to be removed must wait.
func (c *Client) played(ctx context.Context, x *Account) error {
	if x.removal != kept {
		return c.use(ctx, x.User)
	}
	if x.isGuest() {
		c.Calls.Seen(x.User)
	}
	return nil
}

// isRemoved reports whether Client.use has failed because the account is gone, or soon will be.
func isRemoved(err error) bool {
	return fault.CodeOf(err) == fault.NotFound || errors.Is(err, errRemoving)
}

// RecordSeen records that users have played. It writes nothing for a user whose day is already the
// one of now, in Unix microseconds, as after opening a socket.
func (c *Client) RecordSeen(ctx context.Context, users []grid.ID, now int64) error {
	var outdated []grid.ID
	err := call.QueryMany(ctx, c.Calls, call.Queries{Kind: kindLastSeen, Count: len(users),
		Body: func(i int, b []byte) (grid.Slot, []byte) {
			return grid.SlotOf(users[i][:]), call.AppendUserQuery(b, call.UserQuery{User: users[i]})
		},
		Result: func(i int, reply []byte, err error) error {
			last, err := call.Reply[dayReply](reply, err)
			if last.day != DayOf(now) && last.day != lastDay {
				outdated = append(outdated, users[i])
			}
			return err
		}})
	if err != nil {
		return err
	}
	return call.Each(len(outdated), func(i int) error {
		err := c.use(ctx, outdated[i])
		if isRemoved(err) {
			return nil
		}
		return err
	})
}
