package account

import "github.com/thronggrid/throng/grid"

// Export calls each for every account in the slot, and deleted for every deleted account that came
// from Nakama. A deleted account with a derived id looks the same as an unlinked identity.
func (a *Accounts) Export(each func(*Account), deleted func(grid.ID)) {
	a.users.all(func(row string) bool {
		user := grid.ID([]byte(row[:len(nobody)]))
		x, _ := parseAccount(user, row[len(user):]) // Decode has validated the rows
		each(x)
		return true
	})
	a.owners.from(string(anID), func(row string) bool {
		h, owner := cutHandle(row)
		user, isID := h.user()
		if isID && owner == string(nobody[:]) && !user.IsDerived() {
			deleted(user)
		}
		return isID
	})
}
