package nemesis

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// ownersEach is the number of owners per board. It is small so that ranks change constantly.
const ownersEach = 5

// scorer sends one leaderboard request at a time and records it in the board's history.
type scorer struct {
	client *client.Client
	watch  *watch
	round  *round
}

// drawInput returns a random request. It removes records only from Set boards, because the
// benchmark cannot check a record's sum or best score after a removal.
func drawInput(h *history, random *rand.Rand) input {
	i := input{
		operator: h.operator, owner: random.IntN(ownersEach), score: 1 + random.Int64N(1000),
	}
	switch n := random.IntN(20); {
	case n < 11:
		i.action = submits
	case n < 13 && h.operator == leaderboard.Set:
		i.action = removes
	case n < 17:
		i.action = ranks
	default:
		i.action = pages
	}
	return i
}

func (p *scorer) ask(ctx context.Context, random *rand.Rand) error {
	h := p.round.boards[random.IntN(len(p.round.boards))]
	i := drawInput(h, random)
	begin, called := time.Now(), p.round.now()
	o, err := p.do(ctx, h.name, i, random.IntN(4) == 0)
	returned := p.round.now()
	writes := i.action == submits || i.action == removes
	switch {
	case err == nil:
		h.known(i, o, called, returned)
		if writes {
			p.watch.ack(h.name, begin)
		}
	case errors.Is(ctx.Err(), context.Canceled) && !writes: // the run is over
	case p.watch.failed(h.name, err) && writes:
		h.unknown(i, called)
	}
	return nil
}

func (p *scorer) do(ctx context.Context, board string, i input, linearizable bool) (output, error) {
	owner := p.round.owners[i.owner]
	level := client.Level(grid.Leader)
	if linearizable {
		level = client.Level(grid.Linearizable)
	}
	switch i.action {
	case submits:
		r, err := p.client.Submit(ctx, leaderboard.SubmitRequest{
			Board: board, Owner: owner, Score: i.score,
		})
		return output{score: r.Score, changed: r.Changed}, err
	case removes:
		r, err := p.client.Remove(ctx, leaderboard.RemoveRequest{Board: board, Owner: owner})
		return output{changed: r.Removed}, err
	case ranks:
		r, err := p.client.Owners(ctx,
			leaderboard.OwnersRequest{Board: board, Owners: []grid.ID{owner}}, level)
		return output{records: p.round.seen(r.Records)}, err
	default:
		r, err := p.client.Page(ctx, leaderboard.PageRequest{
			Board: board, Rank: 1, Limit: leaderboard.PageRecordsMax,
		}, level)
		return output{records: p.round.seen(r.Records)}, err
	}
}
