package turn_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/turn"
)

// game models one match between all test users.
type game struct {
	id    grid.ID
	log   string
	turn  uint64
	since [3]uint64
	left  [3]bool
	last  [3]string // each player's last move and its turn
}

func (g *game) ended() bool { return g.since == [3]uint64{} }

// step records a turn in the model. The next and fresh arguments are strings of player indexes, such as "02". The
// players in next are to move. For the players in fresh, the turn restarts even if it was already their move.
func (g *game) step(cause turn.Cause, data, next, fresh string) {
	g.log, g.turn = g.log+fmt.Sprintf("%d:%s ", cause, data), g.turn+1
	there := strings.Count(fmt.Sprint(g.left), "false")
	for i := range users {
		if digit := fmt.Sprint(i); g.left[i] || !strings.Contains(next, digit) || cause != turn.Moved && there == 1 {
			g.since[i] = 0
		} else if g.since[i] == 0 || strings.Contains(fresh, digit) {
			g.since[i] = g.turn
		}
	}
}

type model struct {
	*world
	games []*game // newest first
	made  int
}

func (m *model) draw(t *rapid.T) (*game, int) {
	if len(m.games) == 0 {
		m.begin(t)
	}
	return rapid.SampledFrom(m.games).Draw(t, "game"), rapid.IntRange(0, 2).Draw(t, "player")
}

func (m *model) begin(*rapid.T) {
	m.made++
	m.pass(time.Second)
	g := &game{id: m.create(m.made, users...)}
	m.create(m.made, users...) // a retry must not create a second match
	g.step(turn.Begun, "", "012", "")
	m.games = slices.Insert(m.games, 0, g)
}

func (m *model) move(t *rapid.T) {
	g, i := m.draw(t)
	named := uint64(max(0, int(g.turn)-rapid.SampledFrom([]int{0, 0, 0, 1, 1, 2, -1}).Draw(t, "behind")))
	data := rapid.SampledFrom([]string{"0", "01", "12", "012", "2", "no", "end"}).Draw(t, "data")
	want := fault.OK
	switch move := fmt.Sprint(named, " ", data); {
	case g.left[i]:
		want = fault.NotFound
	case move == g.last[i]:
	case g.since[i] == 0 || named < g.since[i] || named > g.turn:
		want = fault.FailedPrecondition
	case data == "no":
		want = fault.InvalidArgument
	default:
		g.last[i] = move
		g.step(turn.Moved, data, data, fmt.Sprint(i))
	}
	if v, err := m.play(g.id, users[i], named, data); fault.CodeOf(err) != want || err == nil && v.Turn != g.turn {
		t.Fatalf("the move is answered %+v, %v; want %v, at turn %d", v, err, want, g.turn)
	}
}

func (m *model) leave(t *rapid.T) {
	g, i := m.draw(t)
	do(m.world, turn.Leave, &turn.Request{Match: g.id, User: users[i]})
	was := g.left[i]
	if g.left[i] = true; !was && !g.ended() {
		g.step(turn.Left, "", "012", "")
	}
}

func (m *model) wait(t *rapid.T) {
	long := rapid.IntRange(0, 3).Draw(t, "long") == 0
	m.pass(turnTime + time.Second)
	if long {
		m.pass(turn.Kept)
		m.games = slices.DeleteFunc(m.games, (*game).ended)
	}
	for _, g := range m.games {
		if do(m.world, turn.Settle, &turn.Request{Match: g.id}); !g.ended() {
			g.step(turn.TimedOut, "", "012", "012")
		}
	}
}

func (m *model) check(t *rapid.T) {
	for i, user := range users {
		var got, want []string
		for r := (turn.ListRequest{User: user, Limit: 2}); ; {
			page := do(m.world, turn.List, &r)
			for _, v := range page.Matches {
				got = append(got, fmt.Sprint(v.Match, v.Turn, slices.Contains(v.Next, user), v.Data))
			}
			if r.Cursor = page.Next; r.Cursor == nil {
				break
			}
		}
		told := strings.Join(m.told(user), "\n")
		for _, g := range m.games {
			if g.left[i] {
				continue
			}
			want = append(want, fmt.Sprint(g.id, g.turn, g.since[i] > 0, fmt.Sprint(i, " sees ", g.log)))
			code, at := notification.CodeYourTurn, g.since[i]
			if g.ended() {
				code, at = notification.CodeMatchEnded, g.turn
			}
			n := fmt.Sprintf(`%d {"match_id":%q,"game":"g","turn":%d}`, code, match.Name(g.id), at)
			if at > 0 && !strings.Contains(told, n) {
				t.Fatalf("player %d lacks the notification %s:\n%s", i, n, told)
			}
		}
		if !slices.Equal(got, want) {
			t.Fatalf("player %d has\n%q, want\n%q", i, got, want)
		}
	}
}

func TestModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := &model{world: newWorld(t)}
		t.Repeat(map[string]func(*rapid.T){"": m.check, "begin": m.begin, "leave": m.leave, "wait": m.wait,
			"move": m.move, "move 2": m.move, "move 3": m.move,
			"swap": func(*rapid.T) { m.shards.Swap(new(gridtest.Disk)) },
			"restore": func(t *rapid.T) {
				restore := m.shards.Freeze()
				// Block writes to the record tables, because restoring the slots from a snapshot would not undo such
				// writes.
				m.tables.away.Store(true)
				defer m.tables.away.Store(false)
				for _, g := range m.games { // make changes that the snapshot must not contain
					_, _ = try(m.world, server, turn.Leave, &turn.Request{Match: g.id, User: users[0]})
				}
				if err := restore(); err != nil {
					t.Fatal(err)
				}
			}})
	})
}
