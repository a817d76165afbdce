package game

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes that ban and mute players.
var (
	BanPlayer = route.New(route.Spec{Name: "player.ban", Pattern: "POST /admin/players/ban",
		Doc: "Ban a player", Scope: route.PlayersWrite, Changes: true}, banPlayer)
	UnbanPlayer = route.New(route.Spec{Name: "player.unban", Pattern: "POST /admin/players/unban",
		Doc: "Lift a ban", Scope: route.PlayersWrite, Changes: true}, unbanPlayer)
	ShadowPlayer = route.New(route.Spec{Name: "player.shadow",
		Pattern: "POST /admin/players/shadow", Doc: "Shadow-ban a player",
		Scope: route.PlayersWrite, Changes: true}, setShadowed(true))
	UnshadowPlayer = route.New(route.Spec{Name: "player.unshadow",
		Pattern: "POST /admin/players/unshadow", Doc: "Lift a shadow ban",
		Scope: route.PlayersWrite, Changes: true}, setShadowed(false))

	MutePlayer = route.New(route.Spec{Name: "player.mute", Pattern: "POST /admin/players/mute",
		Doc: "Mute a player, or lift a mute", Scope: route.PlayersWrite, Changes: true}, mutePlayer)

	banRoutes = route.List(BanPlayer, UnbanPlayer, ShadowPlayer, UnshadowPlayer, MutePlayer)
)

// BanRequest bans a player, and replaces the reason and end of any earlier ban.
type BanRequest struct {
	User   route.ID  `json:"user_id" audit:"target"`
	Until  time.Time `json:"until,omitzero" audit:"detail"` // omitted for a permanent ban
	Reason string    `json:"reason,omitempty" audit:"detail"`
	// Shorten allows replacing a ban that lasts longer.
	Shorten bool `json:"shorten,omitempty" audit:"detail"`
}

func banPlayer(c *route.Call, q *BanRequest) (route.Empty, error) {
	ban := account.Sanction{User: grid.ID(q.User), Reason: q.Reason, Shorten: q.Shorten}
	if !q.Until.IsZero() {
		ban.BanUntil = max(q.Until.UnixMicro(), 1) // 0 would make the ban permanent
	}
	return impose(c, ban)
}

func impose(c *route.Call, s account.Sanction) (_ route.Empty, err error) {
	if _, err = affected(c, route.ID(s.User)); err == nil {
		err = s.Impose(c, services(c))
	}
	return route.Empty{}, err
}

func unbanPlayer(c *route.Call, q *PlayerRequest) (route.Empty, error) {
	x, err := affected(c, q.User)
	if err == nil && x.Banned { // the operation would also log out a player who is not banned
		_, err = route.Do(c, account.Ban, &account.BanRequest{User: x.User})
	}
	return route.Empty{}, err
}

func setShadowed(shadowed bool) func(*route.Call, *PlayerRequest) (route.Empty, error) {
	return func(c *route.Call, q *PlayerRequest) (route.Empty, error) {
		return changePlayer(c, q.User, account.Shadow,
			&account.ShadowRequest{User: grid.ID(q.User), Shadowed: shadowed})
	}
}

// MuteRequest stops a player's chat, and replaces any earlier mute.
type MuteRequest struct {
	User    route.ID `json:"user_id" audit:"target"`
	Seconds *int     `json:"seconds" audit:"detail"` // 0 lifts the mute
	Reason  string   `json:"reason,omitempty" audit:"detail"`
	// Shorten allows replacing a mute that lasts longer.
	Shorten bool `json:"shorten,omitempty" audit:"detail"`
}

func mutePlayer(c *route.Call, q *MuteRequest) (route.Empty, error) {
	if q.Seconds == nil {
		return route.Empty{}, invalid("seconds is required")
	} else if *q.Seconds > 0 {
		return impose(c, account.Sanction{User: grid.ID(q.User), MuteSeconds: int64(*q.Seconds),
			Reason: q.Reason, Shorten: q.Shorten})
	}
	return changePlayer(c, q.User, account.Mute,
		&account.MuteRequest{User: grid.ID(q.User), Seconds: int64(*q.Seconds), Reason: q.Reason})
}
