package events

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid/event/custom"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/client"
)

const board = "events"

// write identifies a player's n-th write. The number also appears in the write's event.
type write struct {
	what   string // the type of the event that the write causes
	user   string
	number int64
}

// writer is a player who writes scores, messages, events and objects in turn.
type writer struct {
	player.Native
	done int64 // writes that were acknowledged
}

type crowd struct {
	players []*writer
	types   []string      // the event types that each player cycles through
	every   time.Duration // time between one player's writes
}

func connectPlayers(ctx context.Context, o *Options, r *runner.Runner) (*crowd, error) {
	c := &crowd{types: []string{"board.scored", "chat.sent", "custom.player"},
		every: time.Duration(o.Players) * time.Second / time.Duration(o.Rate)}
	if o.hasTables() {
		c.types = append(c.types, "storage.written")
	}
	err := r.Server.CreateBoardsWith(ctx, leaderboard.Best, board)
	for i := 0; i < o.Players && err == nil; i++ {
		p, name := new(writer), fmt.Sprintf("player-%d", i)
		p.Native, err = r.Players.Join(ctx, i, name, name, client.JoinOptions{})
		c.players = append(c.players, p)
	}
	return c, err
}

func (c *crowd) play(ctx context.Context, long time.Duration) (*hdrhistogram.Histogram, error) {
	var took load.Latencies
	n, begun := len(c.players), time.Now()
	phase, cancel := context.WithTimeout(ctx, long)
	defer cancel()
	err := load.Each(ctx, n, n, func(i int) error {
		p, first := c.players[i], begun.Add(c.every*time.Duration(i)/time.Duration(n))
		for range load.Schedule(phase, first, c.every) {
			asked := time.Now()
			if err := p.write(ctx, c.next(p, p.done)); err != nil {
				cancel()
				return err
			}
			p.done++
			took.Record(time.Since(asked))
		}
		return nil
	})
	return took.Take(), err
}

func (c *crowd) next(p *writer, done int64) write {
	return write{c.types[done%int64(len(c.types))], p.User().String(), done + 1}
}

func (p *writer) write(ctx context.Context, w write) (err error) {
	number := strconv.FormatInt(w.number, 10)
	switch w.what {
	case "board.scored":
		_, err = p.Submit(ctx, leaderboard.SubmitRequest{Board: board, Score: w.number})
	case "chat.sent":
		_, err = p.Room.Send(ctx, number)
	case "custom.player":
		err = p.Publish(ctx, custom.Request{Name: number})
	default:
		_, err = p.WriteObjects(ctx, storage.Object{Collection: board, Key: number, Value: "{}"})
	}
	return err
}

func (c *crowd) acknowledged() (all []write) {
	for _, p := range c.players {
		for done := range p.done {
			all = append(all, c.next(p, done))
		}
	}
	return all
}
