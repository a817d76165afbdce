// Package agedgame generates the history of a game that has run for two years, and verifies it.
//
// Equally many players signed up on each day. Each entered five daily leaderboards on that day and
// the next, and never returned, which leaves ten past records per account. Nine in ten players are
// guests, who have only a device ID. One in ten began a direct chat of two messages.
//
// All data is computed from the seed, so verifying it needs no memory. It is written through the
// server's import API, which accepts past times and large batches. The server therefore needs
// record tables, and treats the accounts and leaderboards as imported.
//
// A Game is not safe for concurrent use.
package agedgame

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
)

// Game describes a history. Its fields may be changed before Write.
type Game struct {
	Seed     uint64
	Accounts int
	Days     int       // past periods of each leaderboard; at least 2
	Reset    time.Time // when the latest past period ended; a whole hour

	verified uint64 // calls of Verify so far
}

// New returns a game of two years. Its leaderboards were last reset half a day ago, so that no
// reset falls into a test.
func New(seed uint64, accounts int) *Game {
	reset := time.Now().Truncate(time.Hour).Add(-12 * time.Hour)
	return &Game{Seed: seed, Accounts: accounts, Days: 730, Reset: reset}
}

// Boards returns the names of the daily leaderboards. They add up a player's scores, and their
// current periods are empty. The names hash to all shards of a cluster with three or four.
func Boards() []string {
	return []string{"daily-arena", "daily-coins", "daily-quests", "daily-stars", "daily-wins"}
}

const (
	daysPlayed   = 2  // by each player
	linkedEvery  = 10 // one in this many accounts is not a guest
	chatEvery    = 10 // one in this many players began a chat, with the next player
	chatMessages = 2
	daySeconds   = 24 * 60 * 60
)

// BoardRecords returns the number of past records on each leaderboard.
func (g *Game) BoardRecords() int { return daysPlayed * g.Accounts }

// Records returns the number of past records on all leaderboards.
func (g *Game) Records() int { return len(Boards()) * g.BoardRecords() }

// Chats returns the number of direct chats.
func (g *Game) Chats() int { return g.Accounts / chatEvery }

// end returns the end of a day's period in Unix seconds. Days and players are numbered from 0.
func (g *Game) end(day int) int64 { return g.Reset.Unix() - int64(g.Days-1-day)*daySeconds }

// signUpDays returns the number of days on which players signed up.
func (g *Game) signUpDays() int { return g.Days - daysPlayed + 1 }

// created returns when a player signed up, in Unix microseconds.
func (g *Game) created(player int) int64 {
	day := player * g.signUpDays() / g.Accounts
	return time.Unix(g.end(day)-daySeconds, 0).UnixMicro()
}

// signedUpBefore returns the number of players who signed up before a day.
func (g *Game) signedUpBefore(day int) int {
	days := g.signUpDays()
	passed := min(max(day, 0), days)
	return (passed*g.Accounts + days - 1) / days
}

// entrants returns the range [from, to) of the players who have a record on a day.
func (g *Game) entrants(day int) (from, to int) {
	return g.signedUpBefore(day - daysPlayed + 1), g.signedUpBefore(day + 1)
}

// The kinds of random values. Each has its own sequence.
const (
	userIDs = iota
	deviceIDs
	messageIDs
	scores
)

// random returns the generator of the i-th value of a kind.
func (g *Game) random(kind, i int) rand.PCG {
	const odd = 0x9e3779b97f4a7c15 // spreads consecutive numbers over all bits
	return *rand.NewPCG(g.Seed, (uint64(i)<<8|uint64(kind))*odd)
}

// id returns the i-th ID of a kind. Like imported IDs, it is a version 4 UUID.
func (g *Game) id(kind, i int) grid.ID {
	r := g.random(kind, i)
	var id grid.ID
	binary.BigEndian.PutUint64(id[:8], r.Uint64())
	binary.BigEndian.PutUint64(id[8:], r.Uint64())
	id[6] = id[6]&0x0f | 0x40
	id[8] = id[8]&0x3f | 0x80
	return id
}

func (g *Game) user(player int) grid.ID { return g.id(userIDs, player) }

func (g *Game) device(player int) string { return g.id(deviceIDs, player).String() }

func (g *Game) account(player int) account.Account {
	x := account.Account{User: g.user(player)}
	x.Username = account.LettersOf(x.User)
	x.Identities = []account.Identity{{Provider: account.Device, ID: g.device(player)}}
	if player%linkedEvery == 0 {
		linked := account.Identity{Provider: account.Custom, ID: "linked-" + x.Username}
		x.Identities = append(x.Identities, linked)
	}
	return x
}

// score returns a player's score on a day. The board is an index of Boards.
func (g *Game) score(board, day, player int) int64 {
	r := g.random(scores, (board*g.Days+day)*g.Accounts+player)
	return int64(r.Uint64() % 1_000_000)
}

// chatPlayers returns the two players of a chat.
func chatPlayers(number int) [2]int { return [2]int{number * chatEvery, number*chatEvery + 1} }

// message returns the i-th message of a chat. The players take turns.
func (g *Game) message(number, i int) chat.Message {
	players := chatPlayers(number)
	sender := g.user(players[i%2])
	speaker := chat.Speaker(sender, grid.Names{Username: account.LettersOf(sender)})
	return chat.Message{
		Seq:        uint64(i + 1),
		Time:       g.created(players[1]) + int64(i+1)*time.Minute.Microseconds(),
		Sender:     speaker.User,
		Session:    speaker.Session,
		Names:      speaker.Names,
		Content:    fmt.Sprintf(`{"text":"message %d of chat %d"}`, i+1, number),
		ImportedID: g.id(messageIDs, number*chatMessages+i),
	}
}
