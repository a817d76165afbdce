package game

import (
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/admin/route"
)

// SearchPlayers finds players by a part of a name, or by a whole e-mail address or id.
var SearchPlayers = route.New(route.Spec{Name: "player.search", Pattern: "GET /admin/players",
	Doc: "Search for players", Scope: route.PlayersRead}, searchPlayers)

// FindPlayer returns the player with an exact user id, username or login.
var FindPlayer = route.New(route.Spec{Name: "player.find", Pattern: "GET /admin/players/find",
	Doc: "Look up one player", Scope: route.PlayersRead}, findPlayer)

// FindPlayerRequest has either a user id, a username, or a login's provider and id.
type FindPlayerRequest struct {
	User     route.ID `json:"user_id,omitzero"`
	Username string   `json:"username,omitempty"`
	Provider string   `json:"provider,omitempty"`
	ID       string   `json:"id,omitempty"`
}

func findPlayer(c *route.Call, q *FindPlayerRequest) (Player, error) {
	if q.ID != "" {
		if err := c.Require(route.PrivateRead); err != nil {
			return Player{}, err
		}
	}
	who, err := route.Do(c, account.Find, &account.FindRequest{User: grid.ID(q.User),
		Name: q.Username, Identity: account.Identity{Provider: q.Provider, ID: q.ID}})
	if err != nil {
		return Player{}, err
	}
	return getPlayer(c, &PlayerRequest{route.ID(who.User)})
}

// PlayerSearchRequest holds the text to search for. An empty text lists all players.
type PlayerSearchRequest struct {
	Query string `json:"q,omitempty"`
	route.Page
}

// PlayerList is a page of search results: the names that begin with the text, and then those that
// contain it. On the first page, the players with a matching id or address come first, in addition
// to the requested number of results.
type PlayerList struct {
	Players []FoundPlayer `json:"players"`
	Cursor  string        `json:"cursor,omitempty"`
}

// FoundPlayer is a search result.
type FoundPlayer struct {
	PlayerSummary
	// Matched is "name", "user id", "purchase" or a login provider. It exposes a player who has
	// taken another player's id or address as a name.
	Matched string `json:"matched"`
}

// playerHit is a user id that a search has found. The user may have no account.
type playerHit struct {
	user    grid.ID
	matched string
}

func searchPlayers(c *route.Call, q *PlayerSearchRequest) (list PlayerList, _ error) {
	text := strings.TrimSpace(q.Query)
	cursor, err := decodeCursor(q.Cursor)
	if err != nil {
		return list, err
	}
	var hits []playerHit
	if text != "" && cursor == nil {
		if hits, err = findByID(c, text); err != nil {
			return list, err
		}
	}
	if grid.CheckText("name", text) == nil { // a transaction id can be too long for a name
		search := account.SearchRequest{Text: text, Limit: q.Limit, Cursor: cursor, Inside: true}
		if text == "" { // sort the list of all players by one name, not by a mix of both
			search.Field = account.ByUsername
		}
		page, err := route.Do(c, account.Search, &search)
		if err != nil {
			return list, err
		}
		for _, u := range page.Users {
			hits = append(hits, playerHit{u.User, "name"})
		}
		list.Cursor = encodeCursor(page.Next)
	}
	users := convert(hits, func(h playerHit) grid.ID { return h.user })
	all, err := accounts(c).Many(c, users, nil)
	list.Players = convert(all, func(x *account.Account) FoundPlayer {
		return FoundPlayer{summaryOf(x), hits[slices.Index(users, x.User)].matched}
	})
	return list, err
}

// findByID looks text up as a user id, as a login and as the transaction id of a purchase.
func findByID(c *route.Call, text string) (hits []playerHit, _ error) {
	if id, err := grid.ParseID(strings.ToLower(text)); err == nil {
		hits = append(hits, playerHit{id, "user id"})
	}
	if !c.Actor.Has(route.PrivateRead) {
		return hits, nil
	}
	for _, i := range possibleLogins(c, text) {
		if x, err := accounts(c).Of(c, i); err == nil {
			hits = append(hits, playerHit{x.User, i.Provider})
		} else if fault.CodeOf(err) != fault.NotFound {
			return nil, err
		}
	}
	if !c.Actor.Has(route.WalletsRead) {
		return hits, nil
	}
	for _, subscriptions := range []bool{false, true} {
		page, err := route.Do(c, purchase.List,
			&purchase.ListRequest{Subscriptions: subscriptions, Transaction: text})
		if err != nil && !noDatabase(err) {
			return nil, err
		}
		for _, p := range page.Purchases {
			hits = append(hits, playerHit{p.User, "purchase"})
		}
	}
	return hits, nil
}

// issuerList is the service that knows the OpenID Connect issuers with which players can log in.
type issuerList interface{ IssuerProviders() []string }

// possibleLogins returns the identities that text could stand for, including the form PROVIDER:ID.
func possibleLogins(c *route.Call, text string) (all []account.Identity) {
	add := func(provider, id string) {
		all = append(all, account.Identity{Provider: provider, ID: id})
		if provider == account.Email { // only imported addresses keep their capitals
			all = append(all, account.Identity{Provider: provider, ID: strings.ToLower(id)})
		}
	}
	if provider, id, found := strings.Cut(text, ":"); found && account.Known(provider) {
		add(provider, id)
	}
	for _, provider := range append(route.Service[issuerList](c).IssuerProviders(),
		account.Email, account.Device, account.Custom, account.JWT, account.Apple, account.Facebook,
		account.FacebookInstant, account.GameCenter, account.Google, account.Steam) {
		add(provider, text)
	}
	return all
}

// noDatabase reports whether a read failed because the cluster has no record tables.
func noDatabase(err error) bool { return fault.CodeOf(err) == fault.FailedPrecondition }
