package sim

import (
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
)

// boardCycle repeatedly creates, uses and deletes one board. It is the only writer, so all replies are predictable.
type boardCycle struct {
	*client
	name   int // suffix of the board's name; incremented after a failed cycle
	cycles int
}

func (w *world) newBoardCycle() *boardCycle {
	l := &boardCycle{client: w.newClient(5, newNumbers(5))}
	l.patient = true
	return l
}

// run creates, fills and deletes a board. It returns false if a step timed out.
func (l *boardCycle) run() bool {
	r := leaderboard.CreateRequest{Board: fmt.Sprintf("brief-%d", l.name), Operator: leaderboard.Incr}
	if l.rand.IntN(3) > 0 {
		r.Stripes = 2 + l.rand.IntN(3)
	}
	if l.cycles++; l.cycles%4 == 0 {
		r.Schedule, r.Keep = "0 0 1 7 *", time.Hour // no reset falls into a run
	}
	var ok bool
	if l.cycles%4 == 2 {
		r.Tournament = &leaderboard.Rules{Duration: 1 << 30}
		ok = l.make(&r) && l.edit(r.Board) && l.delete(r.Board)
	} else {
		ok = l.make(&r) && l.fill(r.Board)
		if ok && r.Schedule != "" {
			ok = l.keep(r.Board) && l.unrank(r.Board)
		}
		ok = ok && l.delete(r.Board)
	}
	if !ok {
		l.name++
	}
	return ok
}

func (l *boardCycle) make(r *leaderboard.CreateRequest) bool {
	a, fate := l.write(leaderboard.KindCreate, r)
	if fate != done {
		return false
	}
	in := pack.NewCursor(a.body)
	reply, err := leaderboard.DecodeCreateReply(&in)
	l.w.failIf(a.status != 0 || err != nil || !reply.Created,
		"board %q, which there is not, was not made: status %d %q, %v", r.Board, a.status, a.body, err)
	return true
}

// fill submits some scores, and reads them.
func (l *boardCycle) fill(board string) bool {
	n := 1 + l.rand.IntN(ownersPerBoard)
	for i := range n {
		a, fate := l.submit(board, ownerID(i), int64(100-i))
		if fate != done {
			return false
		}
		l.w.failIf(a.status != 0, "submit to board %q, which there is: status %d %q", board, a.status, a.body)
	}
	reply, ok := l.read(grid.Leader, leaderboard.KindPage,
		&leaderboard.PageRequest{Board: board, Rank: 1, Limit: ownersPerBoard})
	if !ok || l.w.failed() != nil {
		return false
	}
	in := pack.NewCursor(reply)
	page, err := leaderboard.DecodePageReply(&in)
	right := err == nil && len(page.Records) == n && page.Total == n
	for i, r := range page.Records {
		right = right && r.Owner == ownerID(i) && r.Score == int64(100-i)
	}
	l.w.failIf(!right, "board %q has %+v, %v: wanted are the first %d owners, once", board, page, err, n)
	return true
}

// submit sends a score with either of the two requests that follow the same rules.
func (l *boardCycle) submit(board string, owner grid.ID, score int64) (answer, fate) {
	if l.rand.IntN(2) == 0 {
		return l.write(leaderboard.KindSubmit, &leaderboard.SubmitRequest{Board: board, Owner: owner, Score: score})
	}
	return l.write(leaderboard.KindSubmitRecord, &leaderboard.WriteRequest{Board: board, Owner: owner, Score: score})
}

// keep changes how long the board keeps its periods, and reads the setting back.
func (l *boardCycle) keep(board string) bool {
	a, fate := l.write(leaderboard.KindKeep, &leaderboard.KeepRequest{Board: board, Seconds: 60})
	if fate != done {
		return false
	}
	reply, ok := l.read(grid.Leader, leaderboard.KindInfo, &leaderboard.InfoRequest{Board: board})
	in := pack.NewCursor(reply)
	info, err := leaderboard.DecodeInfoReply(&in)
	l.w.failIf(ok && (a.status != 0 || err != nil || info.Keep != time.Minute),
		"board %q keeps periods for %v, want a minute: status %d %q, %v", board, info.Keep, a.status, a.body, err)
	return ok
}

// unrank disables the board's ranks, and reads the setting back.
func (l *boardCycle) unrank(board string) bool {
	a, fate := l.write(leaderboard.KindRanks, &leaderboard.RanksRequest{Board: board})
	if fate != done {
		return false
	}
	reply, ok := l.read(grid.Leader, leaderboard.KindInfo, &leaderboard.InfoRequest{Board: board})
	in := pack.NewCursor(reply)
	info, err := leaderboard.DecodeInfoReply(&in)
	l.w.failIf(ok && (a.status != 0 || err != nil || !info.Unranked),
		"board %q has ranks: status %d %q, %v", board, a.status, a.body, err)
	return ok
}

// edit moves a tournament's end, and reads it back.
func (l *boardCycle) edit(board string) bool {
	const end = 1 << 35
	a, fate := l.write(leaderboard.KindEdit, &leaderboard.EditRequest{Board: board, End: end})
	if fate != done {
		return false
	}
	reply, ok := l.read(grid.Leader, leaderboard.KindInfo, &leaderboard.InfoRequest{Board: board})
	in := pack.NewCursor(reply)
	info, err := leaderboard.DecodeInfoReply(&in)
	l.w.failIf(ok && (a.status != 0 || err != nil || info.End != end),
		"tournament %q ends at %d, want %d: status %d %q, %v", board, info.End, end, a.status, a.body, err)
	return ok
}

func (l *boardCycle) delete(board string) bool {
	a, fate := l.write(leaderboard.KindDelete, &leaderboard.DeleteRequest{Board: board})
	if fate != done {
		return false
	}
	in := pack.NewCursor(a.body)
	reply, err := leaderboard.DecodeDeleteReply(&in)
	l.w.failIf(a.status != 0 || err != nil || !reply.Deleted,
		"board %q, which there is, was not deleted: status %d %q, %v", board, a.status, a.body, err)
	info, ok := l.read(grid.Leader, leaderboard.KindInfo, &leaderboard.InfoRequest{Board: board})
	l.w.failIf(ok && info != nil, "board %q was deleted and is there: %x", board, info)
	if ok && l.rand.IntN(2) == 0 { // a submit after the delete must not affect the next board
		_, fate = l.write(leaderboard.KindSubmit,
			&leaderboard.SubmitRequest{Board: board, Owner: ownerID(l.rand.IntN(ownersPerBoard)), Score: 1})
	}
	l.w.count("boards deleted", 1)
	return ok && fate == done
}
