package ratings

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/internal/ssp"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// batchCalls is the number of submits per client batch.
const batchCalls = 1024

type entry struct{ player, rating int32 }

// list submits one rating list and returns once every rating is acknowledged.
func (p *play) list(ctx context.Context, index int, l ssp.List) error {
	entries := make([]entry, 0, p.model.file.Len(l))
	for player, rating := range p.model.file.In(l) {
		p.model.set(index, player, rating)
		entries = append(entries, entry{int32(player), int32(rating)})
	}
	n := len(p.clients)
	err := load.Each(ctx, n, n, func(i int) error {
		return p.share(ctx, p.clients[i], entries[i*len(entries)/n:(i+1)*len(entries)/n])
	})
	if err != nil {
		return fmt.Errorf("submit the list of %v: %w", l, err)
	}
	return nil
}

func (p *play) share(ctx context.Context, c *client.Client, entries []entry) error {
	batch := c.Batch()
	results := make([]client.Result[leaderboard.SubmitReply], 0, batchCalls)
	for part := range slices.Chunk(entries, batchCalls) {
		batch.Reset()
		results = results[:0]
		for _, e := range part {
			results = append(results, batch.Submit(leaderboard.SubmitRequest{
				Board: boardName, Owner: p.model.owners[e.player], Score: int64(e.rating),
			}))
		}
		if err := batch.Do(ctx); err != nil {
			return err
		}
		for i, r := range results {
			reply, err := r.Get()
			if err != nil {
				return err
			}
			if reply.Score != int64(part[i].rating) {
				return fmt.Errorf("%s was set to %d and has %d",
					p.model.file.Players[part[i].player].Name, part[i].rating, reply.Score)
			}
		}
		if n := p.acked.Add(int64(len(part))); n >= int64(p.model.file.Ratings/2) {
			p.once.Do(func() { close(p.halfway) })
		}
	}
	return nil
}

type restarted struct {
	acked int64 // ratings acknowledged when the server was killed
	took  time.Duration
}
