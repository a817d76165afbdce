package game

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/netio/admin/game/playerlist"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes that send gifts. Those that list and stop them are derived from their operations.
var (
	PreviewGift = route.New(route.Spec{Name: "gift.preview", Pattern: "POST /admin/gift/preview",
		Doc: "Check and count a gift's players", Scope: route.WalletsWrite, Export: true,
		Slow: true, BodyBytes: giftBytesMax}, previewGift)
	SendGift = route.New(route.Spec{Name: "gift.send", Pattern: "POST /admin/gift/send",
		Doc: "Send a gift to all players, or to a list", Scope: route.WalletsWrite, Changes: true,
		Slow: true, BodyBytes: giftBytesMax}, sendGift)

	giftRoutes = route.List(PreviewGift, SendGift)
)

const (
	giftBytesMax = 32 << 20
	// unknownMax is how many of a list's unknown players a preview names.
	unknownMax = 100
)

// GiftRequest describes a gift. It has either Everyone or List, so that a missing list cannot
// select everyone by accident. A preview without a name checks only those two.
type GiftRequest struct {
	Everyone bool `json:"everyone,omitempty" audit:"detail"`
	// List is a text or CSV file in base64, with a column of user ids or of usernames.
	List    string                 `json:"list,omitempty"`
	Name    string                 `json:"name,omitempty" audit:"target"` // a retry has no effect
	Amounts map[string]route.Int64 `json:"amounts,omitempty" audit:"detail"`
	Subject string                 `json:"subject,omitempty" audit:"detail"`
	Content string                 `json:"content,omitempty"` // a JSON object as text
	Code    int32                  `json:"code,omitempty"`
	Days    int                    `json:"days,omitempty" audit:"detail"`
	// SkipUnknown sends the gift although some of the listed players have no account.
	SkipUnknown bool `json:"skip_unknown,omitempty" audit:"detail"`
}

// GiftPreview tells who gets a gift.
type GiftPreview struct {
	Players int `json:"players"`
	// Column names the column of the list that was read.
	Column     string `json:"column,omitempty"`
	Duplicates int    `json:"duplicates"` // players who are listed again, and get the gift once
	Unknown    int    `json:"unknown"`    // rows that name no account
	// UnknownRows describes the first of those rows, such as `line 7: "ann"`.
	UnknownRows []string `json:"unknown_rows"`
	// Repeated is set if the same gift had been sent before, so that nobody gets it again.
	Repeated bool `json:"repeated,omitempty"`
}

// Limit implements route.Limited.
func (*GiftRequest) Limit() string {
	return fmt.Sprintf("a list has up to %d players and %d MiB",
		gift.UsersMax, giftBytesMax*3/4>>20)
}

func previewGift(c *route.Call, q *GiftRequest) (GiftPreview, error) {
	users, p, err := q.find(c)
	if err == nil && q.Name != "" && (q.Everyone || p.Players > 0) {
		err = q.send(c, users, true)
	}
	return p, err
}

func sendGift(c *route.Call, q *GiftRequest) (GiftPreview, error) {
	users, p, err := q.find(c)
	switch c.Detail("players", p.Players); {
	case err != nil:
	case p.Unknown > 0 && !q.SkipUnknown:
		err = fault.New(fault.NotFound,
			"nothing was sent: correct or skip the rows without an account (%d), such as %s",
			p.Unknown, strings.Join(p.UnknownRows[:min(len(p.UnknownRows), 5)], ", "))
	case !q.Everyone && p.Players == 0:
		err = invalid("none of the listed players has an account")
	default:
		c.Concerns(users...)
		if err = c.BeginChange(); err == nil {
			err = q.send(c, users, false)
			p.Repeated = c.IsUnchanged()
		}
	}
	return p, err
}

func (q *GiftRequest) send(c *route.Call, users []grid.ID, dryRun bool) error {
	for currency := range q.Amounts {
		if currency != strings.TrimSpace(currency) {
			return invalid("the currency %.64q begins or ends with a space", currency)
		}
	}
	_, err := route.Do(c, gift.Send, &gift.SendRequest{Name: q.Name, Subject: q.Subject,
		Amounts: convertAmounts[int64](q.Amounts), Content: q.Content, Code: int(q.Code),
		Days: q.Days, Users: users, Everyone: q.Everyone, DryRun: dryRun})
	return err
}

// find counts the recipients, and returns the listed ones.
func (q *GiftRequest) find(c *route.Call) (users []grid.ID, p GiftPreview, err error) {
	if q.Everyone == (q.List != "") {
		return nil, p, invalid("choose either everyone or a list with at least one player")
	} else if q.Everyone {
		p.Players, err = accounts(c).Count(c)
		return nil, p, err
	}
	file, err := uploaded("list", q.List)
	if err != nil {
		return nil, p, err
	}
	list, err := playerlist.Parse(file, gift.UsersMax)
	if err != nil {
		return nil, p, invalid("the list (up to %d players) cannot be read: %v", gift.UsersMax, err)
	}
	if _, taken := accounts(c).Named(c, list.Column); taken == nil {
		if above, err := accounts(c).Many(c, nil, list.Above); err != nil || len(above) > 0 {
			return nil, p, cmp.Or(err, invalid("%q is ambiguous, because it is also a username: "+
				"put the heading on the first line", list.Column))
		}
	}
	p.Column = list.Column
	users, err = p.resolve(c, list.Rows)
	return users, p, err
}

// resolve returns the distinct users that rows name, and counts the rows.
func (p *GiftPreview) resolve(c *route.Call, rows []playerlist.Row) (users []grid.ID, _ error) {
	seen := map[grid.ID]bool{}
	for some := range slices.Chunk(rows, 1000) {
		var ids []grid.ID
		var names []string
		for _, row := range some {
			names = append(names, slices.Compact(slices.Concat(row.Names()))...)
			if row.ID != (grid.ID{}) {
				ids = append(ids, row.ID)
			}
		}
		found, err := accounts(c).Many(c, ids, names)
		if err != nil {
			return nil, err
		}
		exists, named := map[grid.ID]bool{}, map[string]grid.ID{}
		for _, x := range found {
			exists[x.User], named[x.Username] = true, x.User
		}
		for _, row := range some {
			switch user, ambiguous := choose(row, named); {
			case ambiguous || exists[user] && exists[row.ID] && row.ID != user:
				return nil, invalid("line %d: %.64q is ambiguous, because it can mean two "+
					"players: list user ids instead", row.Line, row.Text)
			case !exists[user]:
				if p.Unknown++; p.Unknown <= unknownMax {
					p.UnknownRows = append(p.UnknownRows,
						fmt.Sprintf("line %d: %.64q", row.Line, row.Text))
				}
			case seen[user]:
				p.Duplicates++
			default:
				seen[user], users = true, append(users, user)
			}
		}
	}
	p.Players = len(users)
	return users, nil
}

// choose returns the user that a row names, if any.
func choose(row playerlist.Row, named map[string]grid.ID) (user grid.ID, ambiguous bool) {
	exact, similar := row.Names()
	if exact == nil {
		return row.ID, false
	}
	for i, name := range append(exact, similar...) {
		if i == len(exact) && user != (grid.ID{}) {
			break
		} else if id, found := named[name]; found {
			user, ambiguous = id, ambiguous || cmp.Or(user, id) != id
		}
	}
	return user, ambiguous
}
