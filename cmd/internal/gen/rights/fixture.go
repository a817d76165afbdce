package main

import (
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
)

// fixture describes a test player and that player's data, which the requests in the permission
// tests act on.
type fixture struct {
	name       string // the player's unique username, also used to name their data
	user       grid.ID
	session    grid.SessionID
	eve        grid.ID // a second player, who is in both rooms and appears offline
	eveSession grid.SessionID
	applicant  grid.SessionID // a session that has asked to join the player's party
	hosted     grid.ID        // the id of a match that the player hosts, with Eve as a guest
	lobby      grid.ID        // the id of an authoritative match
	stage      grid.ID        // the id of a match with spectators, whose code is the player's name

	token, refresh string // the player's tokens from an HTTP login
	expired        string // a session token issued a year ago
	key            string // the server key
	cupsStart      int64  // the tournaments' start time, later than in all earlier fixtures
}

// These methods name the fixture's boards and rooms. The player has records on both boards, and
// shares the room "hall" with all callers. The player has sent a message to the room "left" and is
// no longer in it.
func (s *fixture) board() string    { return s.name + "-board" }
func (s *fixture) official() string { return s.name + "-official" } // an authoritative board
func (s *fixture) hall() string     { return s.name + "-hall" }
func (s *fixture) left() string     { return s.name + "-left" }
func (s *fixture) status() string   { return string(grid.StatusKey(nil, s.user)) }

// device returns the device identity that the player has in addition to a custom id.
func (s *fixture) device() account.Identity {
	return account.Identity{Provider: account.Device, ID: "device-of-" + s.name}
}

// room returns the key of a room.
func room(name string) string { return string(grid.AppendKey(nil, grid.StreamRoom, name)) }

// fill replaces the placeholders in text with the fixture's values.
func (s *fixture) fill(text string) string {
	return strings.NewReplacer("{user}", s.user.String(), "{name}", s.name, "{eve}", s.eve.String(),
		"{board}", s.board(), "{official}", s.official(), "{token}", s.token,
		"{cups_start}", strconv.FormatInt(s.cupsStart, 10),
		"{clan}", s.clan("clan").String(), "{team}", s.clan("team").String(),
		"{guild}", s.clan("guild").String(), "{lodge}", s.clan("lodge").String(),
		"{refresh}", s.refresh, "{expired}", s.expired, "{key}", s.key).Replace(text)
}
