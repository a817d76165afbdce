package account

import "github.com/thronggrid/throng/grid"

// Rewind implements grid.RewoundState. Bans keep their ends, which staff have given as dates.
func (a *Accounts) Rewind(t *grid.Turn, by int64) {
	now, n := t.Stamp, len(nobody)
	var users []grid.ID
	a.users.all(func(row string) bool {
		x := a.account(grid.ID([]byte(row[:n])))
		if max(int64(x.Version), x.CreatedMicros(), x.Renamed*1e6, x.MutedUntil-by) > now {
			users = append(users, x.User)
		}
		return true
	})
	for _, user := range users {
		x := a.account(user)
		x.Version, x.Renamed = min(x.Version, uint64(now)), min(x.Renamed, now/1e6)
		if x.CreatedMicros() > now { // the player would miss gifts and broadcasts
			x.setCreation(-now)
		}
		if a.setAccount(t, x); x.MutedUntil-by > now {
			a.storeMute(t, x, x.MuteReason, x.MutedUntil-by)
		}
	}
	end := now + 10*ReservedFor.Microseconds() // must outlast claims that carry the old expiry
	for _, key := range a.due.Keys() {
		h := handle(key[8:])
		r, _ := a.reservation(h)
		r.until, r.due = min(r.until, end), min(r.due, end)
		a.reserve(h, r)
	}
	a.rewindSpent(now)
	a.rewindSeen(t)
}

// rewindSpent sets back the first use of credentials, which could otherwise be replayed until then.
// Deletions keep their times, because rememberDeletion derives their expiry rows from them.
func (a *Accounts) rewindSpent(now int64) {
	var keys []string
	a.spent.from(byDigest, func(row string) bool {
		digest, at := row[1:byDigestKeyBytes], timeOf(row[byDigestKeyBytes:])
		if _, deletion := a.spent.get(deletionExpiry(digest, at)); at > now && !deletion {
			keys = append(keys, byDigest+digest)
		}
		return true
	})
	for _, key := range keys {
		a.spent.set(key, textOf(now))
	}
}
