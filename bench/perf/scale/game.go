package scale

import (
	"fmt"
	"time"

	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/wire"
)

// Game describes the players. All load processes of a run use the same Game.
type Game struct {
	Name     string // prefix of the run's logins, rooms and leaderboards
	APIKey   string
	Sessions int           // players who are online at full size
	Friends  int           // players that each player follows
	RoomSize int           // players in a chat room
	Active   float64       // percentage of the online players that acts in each activePeriod
	Stay     time.Duration // length of a session; 0 turns churn off
	Binary   bool          // use Throng's own protocol instead of Nakama's
	// AllFeatures is set for a soak test. Players then perform soakActions, and each group of
	// cohortSize players gets its own leaderboard.
	AllFeatures bool
}

const (
	activePeriod = 10 * time.Second
	boards       = 16
)

// connections returns how many connections a player keeps open.
func (g *Game) connections() int {
	if g.Binary {
		return 1
	}
	return 2
}

func (g *Game) login(player int) string { return fmt.Sprintf("%s-%09d", g.Name, player) }

// user returns a player's user ID. Throng derives the ID from the first login, so players can
// follow friends that another load process simulates.
func (g *Game) user(player int) grid.ID { return grid.UserID(wire.ProviderCustom, g.login(player)) }

// identity is a player's user ID in both of its forms.
type identity struct {
	player int
	id     grid.ID
	text   string
}

// identify is like user, but caches recent results. Each ID is needed once per friend, and deriving
// it every time would take a sixth of a load process's CPU time.
func (w *worker) identify(player int) *identity {
	cached := &w.identities[player%len(w.identities)]
	known := cached.Load()
	if known == nil || known.player != player {
		id := w.user(player)
		known = &identity{player, id, id.String()}
		cached.Store(known)
	}
	return known
}

func (g *Game) board(player int) string {
	if g.AllFeatures {
		return fmt.Sprintf("%s-%d", g.Name, player/cohortSize)
	}
	return fmt.Sprintf("%s-%d", g.Name, player%boards)
}

// spacing returns the gap between the player numbers of friends, and likewise of a room's members.
// Players join in numerical order, so the gap makes friends join at different times. It is small
// enough that they are still online together.
func (g *Game) spacing() int { return min(g.Sessions/500, 200) | 1 }

// friends returns the players that a player follows.
func (g *Game) friends(player int) []int {
	all := make([]int, 0, g.Friends)
	for distance := g.spacing(); len(all) < g.Friends; distance += g.spacing() {
		all = append(all, player+distance)
		if player >= distance && len(all) < g.Friends {
			all = append(all, player-distance)
		}
	}
	return all
}

func (g *Game) room(player int) string {
	return fmt.Sprintf("%s-%d-%d", g.Name, player/(g.spacing()*g.RoomSize), player%g.spacing())
}

// channel returns the ID that Nakama's API uses for a player's room.
func (g *Game) channel(player int) string { return population.Channel(g.room(player)) }
