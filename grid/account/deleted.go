package account

import (
	"time"

	"github.com/thronggrid/throng/grid"
)

// A slot remembers recent deletions, so that they can be repeated in a database that has gone back
// in time. They are rows of Accounts.spent, with the user id as the digest.

const (
	// deletionMemory covers the longest point-in-time restore of the common managed databases.
	deletionMemory = 35 * 24 * time.Hour
	deletionLevel  = 5
)

func (a *Accounts) rememberDeletion(t *grid.Turn, user grid.ID) {
	if t.FeatureLevel < deletionLevel {
		return
	}
	key, life := string(user[:]), deletionMemory.Microseconds()
	if at, found := a.spent.get(byDigest + key); found { // the player was restored in between
		a.spent.set(deletionExpiry(key, timeOf(at)), "")
		a.spent.set(byDigest+key, "")
	}
	_ = a.spend(t, spendCommand{digest: user, life: life}) // it fails only for a used digest
}

// deletionExpiry returns the key of the expiry row of a deletion at a logical time.
func deletionExpiry(user string, at int64) string {
	return byExpiry + textOf(at+deletionMemory.Microseconds()) + user
}

// DeletedSince returns the users who were deleted after a logical time, and not restored.
func (a *Accounts) DeletedSince(stamp int64) (users []grid.ID) {
	a.spent.from(byDigest, func(row string) bool {
		user := grid.ID([]byte(row[1:byDigestKeyBytes]))
		_, unknown := a.owner(idHandle(user))
		if timeOf(row[byDigestKeyBytes:]) > stamp && !unknown && a.account(user) == nil {
			users = append(users, user)
		}
		return true
	})
	return users
}
