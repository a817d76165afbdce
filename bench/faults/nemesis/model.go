package nemesis

import (
	"cmp"
	"slices"

	"github.com/anishathalye/porcupine"

	"github.com/thronggrid/throng/grid/leaderboard"
)

type action int

const (
	submits action = iota
	removes
	ranks // reads one owner's record
	pages // reads the whole board
)

type input struct {
	action   action
	operator leaderboard.Operator
	owner    int
	score    int64
}

type seen struct {
	owner int
	score int64
	rank  int
}

// output is the reply to a leaderboard request. The zero value stands for a write with an unknown
// outcome, which the model always accepts.
type output struct {
	known   bool
	score   int64
	changed bool // a submit changed the record, or a removal found one
	records []seen
}

// entry is a leaderboard record in the model. Its order field breaks ties in favor of the earlier
// write.
type entry struct {
	owner int
	score int64
	order int
}

// boardModel models a leaderboard as an immutable sorted slice.
type boardModel struct {
	records []entry
	clock   int
}

func (n boardModel) find(owner int) int {
	return slices.IndexFunc(n.records, func(e entry) bool { return e.owner == owner })
}

func (n boardModel) without(owner int) boardModel {
	return boardModel{clock: n.clock + 1, records: slices.DeleteFunc(slices.Clone(n.records),
		func(e entry) bool { return e.owner == owner })}
}

func (n boardModel) with(owner int, score int64) boardModel {
	next := n.without(owner)
	next.records = append(next.records, entry{owner, score, next.clock})
	slices.SortFunc(next.records, func(a, b entry) int {
		return cmp.Or(cmp.Compare(b.score, a.score), cmp.Compare(a.order, b.order))
	})
	return next
}

// submit returns the board after a submission, and the expected reply.
func (n boardModel) submit(i input) (next boardModel, score int64, changed bool) {
	at := n.find(i.owner)
	if at < 0 {
		return n.with(i.owner, i.score), i.score, true
	}
	old := n.records[at].score
	score = i.score
	switch i.operator {
	case leaderboard.Best:
		score = max(old, score)
	case leaderboard.Incr:
		score += old
	}
	if score == old {
		return n, old, false
	}
	return n.with(i.owner, score), score, true
}

func (n boardModel) rank(owner int) []seen {
	at := n.find(owner)
	if at < 0 {
		return nil
	}
	return []seen{{owner, n.records[at].score, at + 1}}
}

func (n boardModel) page() []seen {
	var all []seen
	for i, e := range n.records {
		all = append(all, seen{e.owner, e.score, i + 1})
	}
	return all
}

// same reports whether two boards have the same owners and scores in the same order.
func same(a, b any) bool {
	return slices.EqualFunc(a.(boardModel).records, b.(boardModel).records,
		func(x, y entry) bool { return x.owner == y.owner && x.score == y.score })
}

func step(state, in, out any) (bool, any) {
	n, i, o := state.(boardModel), in.(input), out.(output)
	switch i.action {
	case submits:
		next, score, changed := n.submit(i)
		return !o.known || o.score == score && o.changed == changed, next
	case removes:
		there := n.find(i.owner) >= 0
		return !o.known || o.changed == there, n.without(i.owner)
	case ranks:
		return slices.Equal(o.records, n.rank(i.owner)), n
	default:
		return slices.Equal(o.records, n.page()), n
	}
}

var model = porcupine.Model{Init: func() any { return boardModel{} }, Step: step, Equal: same}
