package sim

import (
	"fmt"
	"math"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
)

// aroundLimit is the page size when reading the records ranked around an owner.
const aroundLimit = 3

// operate performs a random leaderboard operation and adds it to the linearizability history.
func (c *client) operate() {
	c.observe(c.choose(), []grid.Level{grid.Leader, grid.Leader, grid.Linearizable, grid.Stale}[c.rand.IntN(4)])
}

// choose returns a random board operation. About half are score submissions.
func (c *client) choose() input {
	in := input{kind: opKind(c.rand.IntN(int(opKinds))), board: c.rand.IntN(len(boards)),
		owner: c.rand.IntN(ownersPerBoard), score: int64(1 + c.rand.IntN(20))}
	if in.kind == opRemove && c.rand.IntN(2) > 0 || c.rand.IntN(3) == 0 {
		in.kind = opSubmit
	}
	// Reads of a striped board must name a period, because each stripe resets independently.
	b := &boards[in.board]
	if b.Schedule != "" && in.kind > opRemove && in.kind != opInfo && (b.Stripes > 0 || c.rand.IntN(2) == 0) {
		in.end = endAt(time.Now().UnixMicro()) - periodSeconds*int64(c.rand.IntN(4)/3)
	}
	return in
}

// endAt returns the end, in Unix seconds, of the leaderboard period that contains stamp (µs).
func endAt(stamp int64) int64 { return (stamp/1e6/periodSeconds + 1) * periodSeconds }

// observe performs a leaderboard operation and adds it to the linearizability history.
func (c *client) observe(in input, level grid.Level) {
	called := c.w.event()
	out, fate := c.do(in, level)
	o := porcupine.Operation{ClientId: c.name, Input: in, Call: called, Output: out, Return: c.w.event()}
	switch {
	case fate == failed: // omit it from the history; if it took effect anyway, a later read fails the check
		c.w.count("commands that failed", 1)
		return
	case fate == unknown && in.kind > opRemove:
		return // a read without a result adds nothing to the history
	case fate == unknown:
		o.Return = math.MaxInt64
		c.name = c.w.name()
	}
	c.w.record(o, fate == done)
}

// do runs a board operation. The consistency level applies only to reads.
func (c *client) do(in input, level grid.Level) (output, fate) {
	name, owner := boards[in.board].Board, ownerID(in.owner)
	switch in.kind {
	case opSubmit:
		c.w.willWrite(in)
		if name == writtenBoard {
			return c.writeScore(in)
		}
		a, fate := c.write(leaderboard.KindSubmit,
			&leaderboard.SubmitRequest{Board: name, Owner: owner, Score: in.score})
		if fate != done {
			return output{}, fate
		}
		cur := pack.NewCursor(a.body)
		reply, err := leaderboard.DecodeSubmitReply(&cur)
		c.w.failIf(err != nil || a.status != 0, "submit: status %d, %v", a.status, err)
		return output{known: true, score: reply.Score, changed: reply.Changed}, done
	case opRemove:
		a, fate := c.write(leaderboard.KindRemove, &leaderboard.RemoveRequest{Board: name, Owner: owner})
		if fate != done {
			return output{}, fate
		}
		cur := pack.NewCursor(a.body)
		reply, err := leaderboard.DecodeRemoveReply(&cur)
		c.w.failIf(err != nil || a.status != 0, "remove: status %d, %v", a.status, err)
		return output{known: true, changed: reply.Removed}, done
	case opInfo:
		return c.count(in, level)
	case opOwners:
		return c.readRecords(in, level, leaderboard.KindOwners,
			&leaderboard.OwnersRequest{Board: name, Owners: []grid.ID{owner}, Period: in.end})
	case opAround:
		return c.readRecords(in, level, leaderboard.KindAround,
			&leaderboard.AroundRequest{Board: name, Owner: owner, Limit: aroundLimit, Period: in.end})
	default:
		return c.readRecords(in, level, leaderboard.KindPage,
			&leaderboard.PageRequest{Board: name, Rank: 1, Limit: ownersPerBoard, Period: in.end})
	}
}

// writeScore adds to a score, as clients of the HTTP API do. That always changes the record.
func (c *client) writeScore(in input) (output, fate) {
	a, fate := c.write(leaderboard.KindWrite, &leaderboard.WriteRequest{
		Board: writtenBoard, Owner: ownerID(in.owner), Score: in.score, Username: "ann"})
	if fate != done {
		return output{}, fate
	}
	cur := pack.NewCursor(a.body)
	reply, err := leaderboard.DecodeWriteReply(&cur)
	c.w.failIf(err != nil || a.status != 0, "write: status %d, %v", a.status, err)
	return output{known: true, score: reply.Record.Score, changed: true}, done
}

// readRecords reads leaderboard records. Stale reads are only checked for plausibility and are not added to the
// history.
func (c *client) readRecords(in input, level grid.Level, kind grid.Kind, r request) (output, fate) {
	reply, ok := c.read(level, kind, r)
	if !ok {
		return output{}, unknown
	}
	out := output{known: true}
	if reply == nil {
		c.w.failIf(in.kind != opAround, "board %q is gone", boards[in.board].Board)
		return out, done // the owner has no record
	}
	cur := pack.NewCursor(reply)
	page, err := leaderboard.DecodePageReply(&cur)
	c.w.failIf(err != nil, "decode a page: %v", err)
	out.total = page.Total
	for _, r := range page.Records {
		out.records = append(out.records, seen{int(r.Owner[0]), r.Score, int(r.Rank)})
	}
	if boards[in.board].Schedule != "" {
		c.w.oneperiod(in, page.Records)
	}
	if level != grid.Stale {
		return out, done
	}
	c.w.plausible(in, out.records)
	return output{}, unknown
}

// oneperiod fails unless all records belong to the same period, which must be the requested period if there is one.
func (w *world) oneperiod(in input, records []leaderboard.Record) {
	for _, r := range records {
		if in.end == 0 {
			in.end = endAt(r.Stamp)
		}
		w.failIf(endAt(r.Stamp) != in.end, "a page of the period until %d has a record of %d: %+v",
			in.end, r.Stamp, records)
	}
}

// count reads how many records a board has.
func (c *client) count(in input, level grid.Level) (output, fate) {
	b := boards[in.board]
	reply, ok := c.read(level, leaderboard.KindInfo, &leaderboard.InfoRequest{Board: b.Board})
	if !ok {
		return output{}, unknown
	}
	cur := pack.NewCursor(reply)
	info, err := leaderboard.DecodeInfoReply(&cur)
	c.w.failIf(err != nil || info.Operator != b.Operator || info.Sort != b.Sort ||
		info.Schedule != b.Schedule || info.Stripes != max(1, b.Stripes), "board %q is %+v: %v", b.Board, info, err)
	if level == grid.Stale {
		return output{}, unknown
	}
	return output{known: true, total: info.Records, end: info.End}, done
}

// settleBoards appends the final state of each board and period to the history. Past periods must have been reset.
func (w *world) settleBoards() {
	c := w.newClient(6, newNumbers(6))
	for i := range boards {
		if boards[i].Schedule == "" {
			c.observe(input{kind: opPage, board: i}, grid.Leader)
			continue
		}
		w.await(clocksOff, func() string {
			out, fate := c.do(input{kind: opInfo, board: i}, grid.Leader)
			if early := time.Now().Add(-clocksOff).UnixMicro(); fate != done || out.end < endAt(early) {
				return fmt.Sprintf("the period of board %q that runs ends at %d", boards[i].Board, out.end)
			}
			return ""
		})
		for end := firstEnd; end <= endAt(time.Now().UnixMicro()); end += periodSeconds {
			c.observe(input{kind: opPage, board: i, end: end}, grid.Leader)
		}
	}
}

func ownerID(n int) grid.ID { return grid.ID{byte(n), 1} }

// fields encodes a request's fields as an array, which is the form of a command body.
func fields(r request) []byte { return r.Append(pack.AppendArray(nil, r.Fields())) }

// create creates the simulation's leaderboards, and reports whether that succeeded in time.
func (c *client) create() bool {
	c.patient = true
	for i := range boards {
		if a, fate := c.write(leaderboard.KindCreate, &boards[i]); fate != done || a.status != 0 {
			return false
		}
	}
	return true
}
