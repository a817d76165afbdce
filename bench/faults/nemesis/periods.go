package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

const (
	periodsBoard    = "nemesis/periods"
	periodsSchedule = "*/2 * * * * * *"
	closedPeriods   = 4
	periodPlayers   = 192
	// The first bulkyPlayers players never change. Their metadata takes the board over 1 MiB, from
	// which its closed periods move to files. The other players' records are small, so that a file
	// is written again only after dozens of changes.
	bulkyPlayers, bulkyBytes = 10, 32 << 10
	// One in changesPerDeletion changes is a deletion, until periodPlayersMin players are left.
	changesPerDeletion, periodPlayersMin = 4, 16
	periodPauseMax                       = 2 * time.Second
)

// periodLoad is a large board whose periods have all closed before the first fault. Its players are
// renamed and deleted during the faults. Only one goroutine at a time may call act or check.
type periodLoad struct {
	backend *client.Client
	ends    []int64 // the ends of the closed periods
	files   int     // how many of the periods are certain to be in a file

	damaged atomic.Bool // set from the damage of a fault until its repair

	players   []*periodPlayer
	changing  []*periodPlayer // the players that may still be renamed or deleted
	renames   int             // attempted, so that each has a new name
	renamed   int             // acknowledged
	deletions int             // acknowledged
	found     verdict
}

// periodPlayer is what the cluster has acknowledged about one player.
type periodPlayer struct {
	id       grid.ID
	metadata string
	scores   map[int64]int64 // by the end of the period
	name     string
	// A request that has failed may still take effect, at any later time.
	possibleNames []string
	leaving       bool // a deletion was sent
	deleted       bool // a deletion was acknowledged
}

// newPeriodLoad fills the board's periods, and waits until the last one has closed.
func newPeriodLoad(ctx context.Context, w *world) (p *periodLoad, err error) {
	p = new(periodLoad)
	if p.backend, err = w.Players.Dial(ctx, 0, player.Backend); err != nil {
		return nil, err
	}
	if err := p.createPlayers(ctx, w); err != nil {
		return nil, err
	}
	_, err = p.backend.CreateBoard(ctx, leaderboard.CreateRequest{Board: periodsBoard,
		Sort: leaderboard.Descending, Operator: leaderboard.Set, Schedule: periodsSchedule,
		Keep: leaderboard.KeepForever})
	if err != nil {
		return nil, fmt.Errorf("create board %s: %w", periodsBoard, err)
	}
	for n := range closedPeriods {
		if err := p.fillPeriod(ctx, n); err != nil {
			return nil, fmt.Errorf("write to board %s: %w", periodsBoard, err)
		}
	}
	p.files = len(endsOf(p.players[:bulkyPlayers]))
	return p, nil
}

func (p *periodLoad) createPlayers(ctx context.Context, w *world) error {
	logins := w.newCrowd()
	defer logins.Close()
	clients, err := logins.DialMany(ctx, "nemesis-veteran", periodPlayers)
	if err != nil {
		return err
	}
	for i, c := range clients {
		x := &periodPlayer{id: c.User(), name: fmt.Sprint("veteran", i), scores: map[int64]int64{},
			metadata: "{}"}
		if i < bulkyPlayers {
			x.metadata = fmt.Sprintf(`{"%d":%q}`, i, strings.Repeat("x", bulkyBytes))
		}
		p.players = append(p.players, x)
	}
	p.changing = slices.Clone(p.players[bulkyPlayers:])
	return load.Each(ctx, periodPlayers, keysAtOnce, func(i int) error {
		return clients[i].Rename(ctx, grid.ID{}, p.players[i].name)
	})
}

// fillPeriod writes a score for each player, and waits for the end of the period. If the period
// ends meanwhile, the scores are spread over two.
func (p *periodLoad) fillPeriod(ctx context.Context, number int) error {
	err := load.Each(ctx, periodPlayers, keysAtOnce, func(i int) error {
		x := p.players[i]
		score := int64(number*periodPlayers + i + 1)
		reply, err := p.backend.WriteScore(ctx, leaderboard.WriteRequest{Board: periodsBoard,
			Owner: x.id, Score: score, Metadata: x.metadata, Username: x.name})
		x.scores[reply.End] = score
		return err
	})
	if err != nil {
		return err
	}
	p.ends = endsOf(p.players)
	process.Pause(ctx, time.Until(time.Unix(slices.Max(p.ends), 0)))
	return nil
}

// endsOf returns the ends of the periods in which some players have a score, in order.
func endsOf(players []*periodPlayer) (ends []int64) {
	for _, x := range players {
		for end := range x.scores {
			ends = append(ends, end)
		}
	}
	slices.Sort(ends)
	return slices.Compact(ends)
}

// act renames or deletes a player, and reads a period.
func (p *periodLoad) act(ctx context.Context, random *rand.Rand) error {
	if err := p.changePlayer(ctx, random); err != nil {
		return err
	}
	end := p.ends[random.IntN(len(p.ends))]
	wasDamaged := p.damaged.Load()
	records, err := readPeriod(ctx, p.backend, end)
	if err == nil {
		p.found.add(p.compareScores(end, records))
	}
	// A period is unreadable until its repair, which waits if its only intact copy is down.
	mayBeDamaged := wasDamaged || p.damaged.Load()
	if mayBeDamaged && fault.CodeOf(err) == fault.DataLoss {
		return nil
	}
	return err
}

func (p *periodLoad) changePlayer(ctx context.Context, random *rand.Rand) error {
	at := random.IntN(len(p.changing))
	x := p.changing[at]
	deletes := random.IntN(changesPerDeletion) == 0 && len(p.changing) > periodPlayersMin
	if !deletes {
		return p.rename(ctx, x)
	}
	p.changing = slices.Delete(p.changing, at, at+1)
	x.leaving = true
	if err := p.backend.DeleteAccount(ctx, x.id); err != nil {
		return err
	}
	x.deleted = true
	p.deletions++
	return nil
}

func (p *periodLoad) rename(ctx context.Context, x *periodPlayer) error {
	p.renames++
	name := fmt.Sprint("renamed", p.renames)
	if err := p.backend.Rename(ctx, x.id, name); err != nil {
		x.possibleNames = append(x.possibleNames, name)
		return err
	}
	x.name = name
	p.renamed++
	return nil
}

// readPeriod returns all records of one of the board's periods.
func readPeriod(
	ctx context.Context, c *client.Client, end int64, o ...client.ReadOption,
) ([]leaderboard.Record, error) {
	// A period fits on one page, so a concurrent deletion cannot shift the records between pages.
	page, err := c.Page(ctx, leaderboard.PageRequest{Board: periodsBoard, Period: end,
		Limit: leaderboard.PageRecordsMax}, o...)
	if err != nil {
		return nil, fmt.Errorf("read the period %d of %s: %w", end, periodsBoard, err)
	}
	return page.Records, nil
}

// check compares all periods with the acknowledged writes. Renames reach the board in the
// background, so it waits for them.
func (p *periodLoad) check(ctx context.Context) verdict {
	v := p.found.take()
	for _, end := range p.ends {
		var scores verdict
		err := process.Retry(ctx, deliveryTimeout, statusEvery, func(ctx context.Context) error {
			records, err := readPeriod(ctx, p.backend, end)
			if err != nil {
				return err
			}
			scores = p.compareScores(end, records)
			return p.compareNames(records)
		})
		v.add(scores)
		if err != nil {
			v.lose("%s, period %d: %v", periodsBoard, end, err)
		}
	}
	return v
}

// compareScores checks everything in a period's records except the names.
func (p *periodLoad) compareScores(end int64, records []leaderboard.Record) (v verdict) {
	lose := func(format string, args ...any) {
		v.lose("%s, period %d: %s", periodsBoard, end, fmt.Sprintf(format, args...))
	}
	byOwner := map[grid.ID]leaderboard.Record{}
	for i, r := range records {
		inOrder := i == 0 || r.Score < records[i-1].Score
		if r.Rank != i+1 || !inOrder {
			lose("record %d has the rank %d and the score %d", i+1, r.Rank, r.Score)
		}
		byOwner[r.Owner] = r
	}
	for _, x := range p.players {
		score, played := x.scores[end]
		if !played {
			continue
		}
		r, present := byOwner[x.id]
		delete(byOwner, x.id)
		switch {
		case !present && !x.leaving:
			lose("the record of %s is missing", x.name)
		case present && x.deleted:
			lose("the deleted player %s has a record", x.name)
		case present && r.Score != score:
			lose("%s has the score %d, want %d", x.name, r.Score, score)
		case present && r.Metadata != x.metadata:
			lose("the metadata of %s has changed", x.name)
		}
	}
	if len(byOwner) > 0 {
		lose("%d records were never written", len(byOwner))
	}
	return v
}

// compareNames returns an error if a record has an outdated name.
func (p *periodLoad) compareNames(records []leaderboard.Record) error {
	names := map[grid.ID]string{}
	for _, r := range records {
		names[r.Owner] = r.Username
	}
	for _, x := range p.players {
		name, present := names[x.id]
		// A deletion may have removed the account before its last rename reached the board.
		if !present || x.leaving {
			continue
		}
		if name != x.name && !slices.Contains(x.possibleNames, name) {
			return fmt.Errorf("the record of %s has the name %q", x.name, name)
		}
	}
	return nil
}
