package steady

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// Writer is one player who writes to one board.
type Writer struct {
	Board string
	Shard int // after Start, the leaderboard's first shard
	Node  int // the number of the node that the player's client prefers

	client   *client.Client
	mu       sync.Mutex
	observed observation
	acked    int64
	sent     int64 // writes that were started, except ones that certainly failed
}

type observation struct {
	began   time.Time // when the fault began, as passed to Load.Mark
	marked  time.Time
	last    time.Time     // time of the latest acknowledgement
	silence time.Duration // the longest gap between acknowledgements
	until   time.Time     // when the longest gap ended
	next    time.Duration // how long writes took to resume, or 0 if they have not yet
}

func (p *Load) write(ctx context.Context, b *Writer, due time.Time) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	b.mu.Lock()
	b.sent++
	b.mu.Unlock()
	sample := p.Writes.begin(due, grid.SlotOf(b.Board))
	_, err := b.client.Submit(ctx, leaderboard.SubmitRequest{Board: b.Board, Score: 1})
	now := time.Now()
	if err != nil {
		p.Writes.fail(sample)
		b.failed(err)
		p.totals.failed(fmt.Errorf("%s: %w", b.label(), err))
		return
	}
	p.Writes.succeed(sample, now)
	b.ack(due, now)
	p.totals.acked(due, now)
}

func (b *Writer) mark(began, now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.observed = observation{began: began, marked: now, last: b.observed.last}
}

func (b *Writer) ack(due, now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.acked++
	s := &b.observed
	if silence := now.Sub(s.last); silence > s.silence {
		s.silence, s.until = silence, now
	}
	s.last = now
	if s.next == 0 && due.After(s.marked) {
		s.next = now.Sub(s.began)
	}
}

func (b *Writer) failed(err error) {
	if !fault.Of(err).Unknown {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.sent--
	}
}

// Next returns how long writes took to resume, measured from the time given to Load.Mark. Writes
// have resumed once a write sent after the call of Mark is acknowledged. Until then, Next returns
// 0.
func (b *Writer) Next() time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.observed.next
}

// Stall is a time in which a player had no write acknowledged.
type Stall struct {
	Lasted time.Duration
	Until  time.Time
	Whose  string // names the player's leaderboard and node
}

// Stall returns the longest time without an acknowledged write since the last call of Load.Mark. A
// stall that began before that call counts in full.
func (b *Writer) Stall() Stall {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := Stall{b.observed.silence, b.observed.until, b.label()}
	if now := time.Now(); now.Sub(b.observed.last) > s.Lasted {
		s.Lasted, s.Until = now.Sub(b.observed.last), now
	}
	return s
}

func (b *Writer) label() string {
	return fmt.Sprintf("board %s, player of node %d", b.Board, b.Node)
}

// verify compares the player's stored score with the number of acknowledged writes. It returns a
// description of any mismatch, or "".
func (b *Writer) verify(ctx context.Context, c *client.Client) (string, error) {
	b.mu.Lock()
	acked := b.acked // the read may miss a write that is acknowledged later
	b.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	r, err := c.Owners(ctx, leaderboard.OwnersRequest{
		Board: b.Board, Owners: []grid.ID{b.client.User()},
	}, client.Level(grid.Linearizable))
	if err != nil {
		return "", err
	}
	var score int64
	if len(r.Records) == 1 {
		score = r.Records[0].Score
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if score < acked || score > b.sent {
		return fmt.Sprintf("%s: %d writes acknowledged, but %d applied", b.label(), acked,
			score), nil
	}
	return "", nil
}
