package demo

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/internal/readback"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
)

const auditEvery = time.Second

// audit caches the last known leaderboard and node statistics, so that drawing the screen never has
// to wait for a shard that has no leader.
type audit struct {
	mu     sync.Mutex
	top    []Standing
	counts map[int]NodeCounts // keyed by node number
	behind int64              // leaderboard records with fewer points than were acknowledged
}

// NodeCounts holds how many shards a node leads and how many sessions it has.
type NodeCounts struct{ Leads, Sessions int }

func watch(ctx context.Context, do func(context.Context)) {
	for ctx.Err() == nil {
		do(ctx)
		process.Pause(ctx, auditEvery)
	}
}

func (d *demo) readRooms(ctx context.Context) {
	for i := range d.ledgers {
		// Errors are ignored, because the room is read again a second later.
		_ = d.ledgers[i].readTail(ctx, d.backend.Room(d.room(i)))
	}
}

// readBoard checks that the leaderboard has all points acknowledged so far.
func (d *demo) readBoard(ctx context.Context) {
	acked := make([]int64, len(d.bots))
	for i := range d.bots {
		acked[i] = d.bots[i].points.Load()
	}
	points, records, err := d.points(ctx)
	if err != nil {
		return // the leaderboard is read again a second later
	}
	behind, names := int64(0), make(map[grid.ID]string, len(d.bots))
	for i := range d.bots {
		user := d.bots[i].player.User()
		behind += countIf(points[user] < acked[i])
		names[user] = d.bots[i].name
	}
	var top []Standing
	for _, r := range records[:min(len(records), TopMax)] {
		top = append(top, Standing{r.Rank, names[r.Owner], r.Score})
	}
	d.audit.mu.Lock()
	defer d.audit.mu.Unlock()
	d.audit.top, d.audit.behind = top, behind
}

func (d *demo) points(ctx context.Context) (map[grid.ID]int64, []leaderboard.Record, error) {
	records, err := readback.Board(ctx, d.backend, d.board)
	points := make(map[grid.ID]int64, len(records))
	for _, r := range records {
		points[r.Owner] = r.Score
	}
	return points, records, err
}

func (d *demo) readNodes(ctx context.Context) {
	for _, k := range d.restarters {
		if k.state() != Serves {
			continue
		}
		c, err := k.node.Status(ctx)
		if err != nil {
			continue
		}
		counts := map[int]NodeCounts{}
		for _, n := range c.Nodes {
			counts[int(n.Node)] = NodeCounts{n.Leads, n.Sessions}
		}
		d.audit.mu.Lock()
		d.audit.counts = counts
		d.audit.mu.Unlock()
		return
	}
}

func (d *demo) fill(f *Frame) {
	d.audit.mu.Lock()
	f.Top, f.Lost = d.audit.top, d.audit.behind
	for i, k := range d.restarters {
		f.Nodes = append(f.Nodes, Node{
			Number: i + 1, State: k.state(), Addr: k.node.Place.Client,
			NodeCounts: d.audit.counts[i+1],
		})
	}
	d.audit.mu.Unlock()
	for i := range d.ledgers {
		n := d.ledgers[i].counts()
		f.Found, f.Lost = f.Found+n[found], f.Lost+n[lost]
	}
}

const verifyTimeout = 2 * time.Minute

func (d *demo) verify(ctx context.Context) (s Summary, err error) {
	ctx, cancel := context.WithTimeout(ctx, verifyTimeout)
	defer cancel()
	now := d.counters.sample()
	// Called only for its side effect: it adds the newest latencies to the run's histogram.
	d.counters.frame(now, now)
	s = Summary{
		Seconds: time.Since(d.begin).Seconds(), Messages: now.messages, Scores: now.scores,
		Bots: len(d.bots), SDKBots: int(d.counters.sdks.Load()),
		Pushes: now.pushes, Unknown: d.counters.unknown.Load(),
		Kills: d.counters.kills.Load(), Longest: d.counters.longest.Seconds() * 1000,
		P50: load.Millis(d.counters.total, 50),
		P99: load.Millis(d.counters.total, 99), Wrong: []string{},
	}
	if err := d.verifyRooms(ctx, &s); err != nil {
		return s, err
	}
	return s, d.verifyBoard(ctx, &s)
}

// verifyRooms checks the messages that each room still holds. The demo's cluster keeps only the
// newest messages. Older ones were checked by the periodic audit.
func (d *demo) verifyRooms(ctx context.Context, s *Summary) error {
	for i := range d.ledgers {
		l := &d.ledgers[i]
		extra, err := l.read(ctx, d.backend.Room(d.room(i)), 1)
		if err != nil {
			return fmt.Errorf("room %s: %w", d.room(i), err)
		}
		n := l.counts()
		s.MessagesRead += n[found]
		s.Lost += n[lost]
		s.MessagesGone += n[acked]
		if n[lost] > 0 || extra > l.unknown {
			s.Wrong = append(s.Wrong, fmt.Sprintf("room %s: %d acknowledged messages missing, "+
				"%d unexpected messages", d.room(i), n[lost], max(0, extra-l.unknown)))
		}
	}
	return nil
}

func (d *demo) verifyBoard(ctx context.Context, s *Summary) error {
	points, _, err := d.points(ctx)
	if err != nil {
		return err
	}
	for i := range d.bots {
		b := &d.bots[i]
		acked, read := b.points.Load(), points[b.player.User()]
		s.PointsAcked += acked
		s.PointsRead += read
		s.compare("points of "+b.name, acked, read, b.unknown)
	}
	return nil
}

// compare records a mismatch between the acknowledged total and the total read back. If a write had
// an unknown outcome, the total read back may be higher.
func (s *Summary) compare(what string, acked, read int64, unknown bool) {
	s.Lost += countIf(read < acked)
	if read < acked || read > acked && !unknown {
		s.Wrong = append(s.Wrong,
			fmt.Sprintf("%s: %d acknowledged, %d read back", what, acked, read))
	}
}
