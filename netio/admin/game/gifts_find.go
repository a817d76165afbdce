package game

import (
	"cmp"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/netio/admin/route"
)

// FindGifts finds the gifts of faulty server code.
var FindGifts = route.New(route.Spec{Name: "gift.find", Pattern: "GET /admin/gift/find",
	Doc: "Find the gifts that server code has sent", Scope: route.WalletsRead, Export: true},
	findGifts)

// FoundGifts is a page of a search, oldest first. An empty page need not be the last.
type FoundGifts struct {
	Gifts  []FoundGift `json:"gifts"`
	Cursor string      `json:"cursor,omitempty"`
}

// FoundGift describes a gift.Record.
type FoundGift struct {
	Name     string                 `json:"name"`
	Function string                 `json:"function"` // empty if an earlier release stored it
	Version  int                    `json:"version"`
	Amounts  map[string]route.Int64 `json:"amounts"`
	Sent     time.Time              `json:"sent"`
	State    string                 `json:"state"`  // "active", "ended", "stopped" or "rolled_back"
	Listed   int                    `json:"listed"` // the number of players, or 0 for everyone
	// Users lists those players while the gift is active, or after a rollback has stopped it.
	Users []route.ID `json:"user_ids,omitempty"`
	// Early is set if it was sent during an upgrade, so a search may miss its ledger entries.
	Early bool `json:"early,omitempty"`
}

// The values of FoundGift.State.
const (
	GiftActive     = "active"
	GiftEnded      = "ended"
	GiftStopped    = "stopped"
	GiftRolledBack = "rolled_back"
)

func findGifts(c *route.Call, q *FindRequest) (out FoundGifts, _ error) {
	filter, badFilter := q.writes()
	cursor, err := decodeCursor(q.Cursor)
	if err = cmp.Or(badFilter, err); err != nil {
		return out, err
	}
	s := services(c)
	all, next, err := gift.Find(c, s, filter, cursor)
	if err != nil {
		return out, err
	}
	for _, g := range all {
		found := FoundGift{Name: g.Name, Function: g.Function, Version: int(g.Version),
			Amounts: convertAmounts[route.Int64](g.Amounts), Sent: timeOf(g.Sent),
			State: giftState(&g, s.Clock.Micros()), Listed: g.Listed, Early: g.Early}
		if g.Listed > 0 {
			_, users, err := gift.Waiting(c, s, g.Name)
			if err != nil {
				return out, err
			}
			found.Users = convert(users, func(id grid.ID) route.ID { return route.ID(id) })
		}
		out.Gifts = append(out.Gifts, found)
	}
	out.Cursor = encodeCursor(next)
	return out, nil
}

func giftState(g *gift.Record, now int64) string {
	switch {
	case g.RolledBack:
		return GiftRolledBack
	case g.Stopped:
		return GiftStopped
	case g.Pays(now):
		return GiftActive
	}
	return GiftEnded
}
