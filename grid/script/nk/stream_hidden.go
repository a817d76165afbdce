package nk

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/presence"
)

// hiddenPage returns a page of hidden members of the stream in the script's first argument. It
// returns none for a status stream. Hidden members of such a stream are followers and offline
// users, which Nakama does not list.
func (c Call) hiddenPage(after grid.SessionID, limit int) (page presence.ListReply) {
	if c.Level() < presence.ListHiddenLevel || c.stream(1).Mode == alias.ModeNotifications ||
		grid.StreamKind(c.streamKey(1)[0]) == grid.StreamStatus {
		return page
	}
	page, err := presence.ListHidden(c.CallContext(), c.backend.Calls,
		presence.ListRequest{Key: c.streamKey(1), After: after, Limit: limit})
	c.check("", err)
	return page
}

// eachHidden calls visit for each hidden member of the stream in the first argument. Streams do not
// store the names of such members, so it reads them from the accounts.
func (c Call) eachHidden(visit func(*presence.Member)) {
	for after := grid.SessionID(0); ; {
		page := c.hiddenPage(after, presence.PageMembersMax)
		if len(page.Members) == 0 {
			return
		}
		c.Spend(len(page.Members))
		var users []grid.ID
		for _, m := range page.Members {
			users = append(users, m.User)
		}
		ctx, accounts := c.CallContext(), account.Client{Calls: c.Calls}
		var found []*account.Account
		var err error
		c.Wait(func() { found, err = accounts.Many(ctx, users, nil) })
		c.check("", err)
		names := make(map[grid.ID]grid.Names)
		for _, a := range found {
			names[a.User] = a.Names
		}
		for _, m := range page.Members {
			m.Names = names[m.User]
			visit(&m)
		}
		if after = page.Next; after == 0 {
			return
		}
	}
}
