package crash

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

const (
	// ownersEach is the number of record owners per worker. It is small, so that a worker often
	// overwrites and removes its records.
	ownersEach     = 200
	batchMax       = 48
	sideBoardsEach = 4
)

// worker is a client that writes to leaderboards and keeps a model of them.
type worker struct {
	client *client.Client
	random *rand.Rand
	boards []board
	owners []grid.ID
	model  model
	sides  []sideBoard
	faults faults

	acked   atomic.Int64 // number of acknowledged writes
	unknown int          // writes with an unknown outcome
}

func newWorker(c *client.Client, number int, seed uint64) *worker {
	w := &worker{
		client: c, random: rand.New(rand.NewPCG(seed, uint64(number))), boards: boards(),
		model: model{},
	}
	for i := range ownersEach {
		w.owners = append(w.owners, grid.UserID("bench", fmt.Sprintf("crash-%d-%d", number, i)))
	}
	for i := range sideBoardsEach {
		w.sides = append(w.sides, sideBoard{name: fmt.Sprintf("crash/side/%d/%d", number, i)})
	}
	return w
}

func (w *worker) run(ctx context.Context, stop *atomic.Bool) error {
	for !stop.Load() {
		if err := w.batch(ctx); err != nil {
			return err
		}
		if w.random.IntN(4) == 0 {
			if err := w.toggle(ctx, &w.sides[w.random.IntN(len(w.sides))]); err != nil {
				return err
			}
		}
	}
	return nil
}

type write struct {
	board  *board
	key    key
	op     op
	submit client.Result[leaderboard.SubmitReply]
	remove client.Result[leaderboard.RemoveReply]
}

// batch sends several leaderboard writes at once. Each goes to a different record, because retries
// may reorder the writes.
func (w *worker) batch(ctx context.Context) error {
	b := w.client.Batch()
	taken := map[key]bool{}
	var writes []write
	for range 1 + w.random.IntN(batchMax) {
		x := w.draw()
		if taken[x.key] {
			continue
		}
		taken[x.key] = true
		if x.op.remove {
			x.remove = b.Remove(leaderboard.RemoveRequest{Board: x.key.board, Owner: x.key.owner})
		} else {
			x.submit = b.Submit(leaderboard.SubmitRequest{
				Board: x.key.board, Owner: x.key.owner, Score: x.op.score, Subscore: x.op.sub,
			})
		}
		writes = append(writes, x)
	}
	// The batch's error is ignored, because each write's result has its own error.
	_ = b.Do(ctx)
	for i := range writes {
		if err := w.take(&writes[i]); err != nil {
			return err
		}
	}
	return ctx.Err()
}

func (w *worker) draw() write {
	b := &w.boards[w.random.IntN(len(w.boards))]
	score := 1 + w.random.Int64N(1000)
	return write{
		board: b,
		key:   key{b.name, w.owners[w.random.IntN(len(w.owners))]},
		op:    op{remove: w.random.IntN(10) == 0, score: score, sub: subscore(score)},
	}
}

func (w *worker) take(x *write) error {
	var got value
	var removed bool
	var err error
	if x.op.remove {
		var r leaderboard.RemoveReply
		r, err = x.remove.Get()
		removed = r.Removed
	} else {
		var r leaderboard.SubmitReply
		r, err = x.submit.Get()
		got = value{present: true, score: r.Score, sub: r.Subscore}
	}
	if err != nil {
		if !fault.Of(err).Unknown {
			return fmt.Errorf("write to %s: %w", x.key.board, err)
		}
		w.unknown++
		w.model.unknown(x.board, x.key, x.op)
		return nil
	}
	w.acked.Add(1)
	possible := w.model.possible(x.key)
	if err := w.model.answered(x.board, x.key, x.op, got, removed); err != nil {
		if x.op.remove {
			w.faults.lose("%v", err) // server and model disagree on whether the record existed
			return nil
		}
		var want []value
		for _, v := range possible {
			want = append(want, x.board.apply(v, x.op))
		}
		w.faults.wrong(x.board, x.key, got, want)
	}
	return nil
}

// sideBoard is a board that one client creates and deletes.
type sideBoard struct {
	name    string
	exists  bool
	records int
}

// toggle deletes the leaderboard if it exists. Otherwise it creates the board and adds records.
func (w *worker) toggle(ctx context.Context, s *sideBoard) error {
	var done bool
	var records int
	var err error
	if s.exists {
		var r leaderboard.DeleteReply
		r, err = w.client.DeleteBoard(ctx, leaderboard.DeleteRequest{Board: s.name})
		done, records = r.Deleted, r.Records
	} else {
		var r leaderboard.CreateReply
		r, err = w.client.CreateBoard(ctx, leaderboard.CreateRequest{
			Board: s.name, Operator: leaderboard.Set,
		})
		done = r.Created
	}
	if err != nil {
		return w.resolve(ctx, s, err)
	}
	w.acked.Add(1)
	if !done || records != s.records {
		w.faults.lose("%s: created or deleted %v with %d records, want true with %d",
			s.name, done, records, s.records)
	}
	s.exists, s.records = !s.exists, 0
	if s.exists {
		return w.populate(ctx, s)
	}
	return nil
}

func (w *worker) populate(ctx context.Context, s *sideBoard) error {
	for i := range w.random.IntN(4) {
		_, err := w.client.Submit(ctx, leaderboard.SubmitRequest{
			Board: s.name, Owner: w.owners[i], Score: int64(i), Subscore: subscore(int64(i)),
		})
		if err != nil {
			return w.resolve(ctx, s, err)
		}
		w.acked.Add(1)
		s.records++
	}
	return nil
}

// resolve rereads whether the leaderboard exists and how many records it has, after a write that
// may or may not have been applied.
func (w *worker) resolve(ctx context.Context, s *sideBoard, cause error) error {
	if !fault.Of(cause).Unknown || ctx.Err() != nil {
		return fmt.Errorf("change board %s: %w", s.name, cause)
	}
	w.unknown++
	var err error
	s.exists, s.records, err = w.readSide(ctx, s)
	return err
}

func (w *worker) readSide(ctx context.Context, s *sideBoard) (exists bool, records int, err error) {
	info, err := w.client.BoardInfo(ctx, leaderboard.InfoRequest{Board: s.name})
	switch {
	case fault.CodeOf(err) == fault.NotFound:
		return false, 0, nil
	case err != nil:
		return false, 0, fmt.Errorf("read board %s: %w", s.name, err)
	}
	return true, info.Records, nil
}

func (w *worker) verifySides(ctx context.Context, f *faults) error {
	for i := range w.sides {
		s := &w.sides[i]
		exists, records, err := w.readSide(ctx, s)
		if err != nil {
			return err
		}
		if exists != s.exists || records != s.records {
			f.lose("%s: exists=%v with %d records, want %v with %d",
				s.name, exists, records, s.exists, s.records)
			s.exists, s.records = exists, records
		}
	}
	return nil
}
