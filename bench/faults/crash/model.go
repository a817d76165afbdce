package crash

import (
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
)

type value struct {
	present    bool
	score, sub int64
}

type op struct {
	remove     bool
	score, sub int64
}

type board struct {
	name     string
	sort     leaderboard.Sort
	operator leaderboard.Operator
}

func boards() []board {
	return []board{
		{"crash/set", leaderboard.Descending, leaderboard.Set},
		{"crash/best", leaderboard.Descending, leaderboard.Best},
		{"crash/least", leaderboard.Ascending, leaderboard.Best},
		{"crash/incr", leaderboard.Descending, leaderboard.Incr},
		{"crash/decr", leaderboard.Ascending, leaderboard.Decr},
	}
}

func (b *board) sums() bool {
	return b.operator == leaderboard.Incr || b.operator == leaderboard.Decr
}

func (b *board) better(x, y value) bool {
	if b.sort == leaderboard.Ascending {
		x, y = y, x
	}
	return x.score > y.score || x.score == y.score && x.sub > y.sub
}

func (b *board) apply(v value, o op) value {
	if o.remove {
		return value{}
	}
	n := value{present: true, score: o.score, sub: o.sub}
	switch b.operator {
	case leaderboard.Best:
		if v.present && !b.better(n, v) {
			return v
		}
	case leaderboard.Incr:
		n.score, n.sub = v.score+o.score, v.sub+o.sub
	case leaderboard.Decr:
		n.score, n.sub = v.score-o.score, v.sub-o.sub
	}
	return n
}

// subscore derives a subscore from a score. A record in which the two do not match was only partly
// written. The function is linear, so they also match on boards that add up submissions.
func subscore(score int64) int64 { return 2 * score }

// halved reports whether the score and subscore come from different writes.
func (v value) halved() bool { return v.sub != subscore(v.score) }

type key struct {
	board string
	owner grid.ID
}

// model holds the possible values of each leaderboard record that one client has written.
type model map[key][]value

func (m model) possible(k key) []value {
	if vs := m[k]; len(vs) > 0 {
		return vs
	}
	return []value{{}}
}

// answered updates the model from a write's reply. If none of the record's possible values could
// have led to that reply, it returns an error, but still stores the value from the reply.
func (m model) answered(b *board, k key, o op, got value, removed bool) error {
	for _, v := range m.possible(k) {
		n := b.apply(v, o)
		if o.remove && v.present == removed || !o.remove && n == got {
			m[k] = []value{n} // after a reply, only one value is possible
			return nil
		}
	}
	err := fmt.Errorf("%v on %s: %+v returned %+v (removed %v); possible prior values: %+v",
		k.owner, k.board, o, got, removed, m.possible(k))
	m[k] = []value{got}
	return err
}

func (m model) unknown(b *board, k key, o op) {
	all := slices.Clone(m.possible(k))
	for _, v := range m.possible(k) {
		if n := b.apply(v, o); !slices.Contains(all, n) {
			all = append(all, n)
		}
	}
	m[k] = all
}
