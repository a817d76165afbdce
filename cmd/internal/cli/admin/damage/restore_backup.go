package damage

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	backups "github.com/thronggrid/throng/cmd/internal/cli/backup"
	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

// pass reads a backup once, and holds only one batch of players' objects at a time.
type pass struct {
	ctx     context.Context
	node    *adminclient.Client
	waiting []game.SavedPlayer // in the order of the backup's rows
	batch   game.RestoreRequest
	bytes   int
	done    game.RestoredPlayers
}

const batchBytes = 4 << 20

func compare(p game.SavedPlayer, user route.ID) int { return bytes.Compare(p.User[:], user[:]) }

func isScore(t game.TouchTarget) bool  { return t.Board != "" }
func isObject(t game.TouchTarget) bool { return t.Board == "" }

func (r *pass) read(from *backup.Reader) (err error) {
	objects := r.hasObjects(r.waiting)
	err = from.Next()
	if err == nil && objects {
		err = checkRecords(from)
	}
	if err != nil {
		return err
	}
	for err = from.Next(); err == nil && from.Part().Kind != backup.KindRecords; err = from.Next() {
		if from.Part().Kind != backup.KindShard {
			continue
		}
		if _, err := datadir.Scratch().ReadDigest(from, r.readSlot); err != nil {
			return err
		}
	}
	if err != nil {
		return err
	}
	found := false
	_, _, err = from.ReadRows(func(t *record.Table) error {
		found = found || t.Name == storage.Objects.Name
		return nil
	}, r.row)
	if err == nil && objects && !found {
		err = errNoRecords
	}
	for err == nil && len(r.waiting) > 0 {
		err = r.finishPlayer()
	}
	return err
}

// hasObjects reports whether any of the players has objects to restore.
func (r *pass) hasObjects(players []game.SavedPlayer) bool {
	return len(r.batch.Collections) > 0 || hasTarget(players, isObject)
}

func hasTarget(players []game.SavedPlayer, is func(game.TouchTarget) bool) bool {
	return slices.ContainsFunc(players, func(p game.SavedPlayer) bool {
		return slices.ContainsFunc(p.Targets, is)
	})
}

var errNoRecords = errors.New("the backup has no records: use one that includes the database")

// checkRecords refuses a backup whose tables are empty because the records were in a database.
func checkRecords(from *backup.Reader) error {
	n, err := from.Node()
	if backups.OmitsRecords(&n) {
		return errNoRecords
	}
	return err
}

// player returns a waiting player, or nil.
func (r *pass) player(user grid.ID) *game.SavedPlayer {
	if i, listed := slices.BinarySearchFunc(r.waiting, route.ID(user), compare); listed {
		return &r.waiting[i]
	}
	return nil
}

func (r *pass) readSlot(_ int, s *slot.Slot) {
	s.State(&account.Feature).(*account.Accounts).Export(func(x *account.Account) {
		if p := r.player(x.User); p != nil {
			p.Created = time.UnixMicro(x.CreatedMicros())
		}
	}, func(grid.ID) {})
	if hasTarget(r.waiting, isScore) {
		s.State(&leaderboard.Feature).(*leaderboard.Boards).Export(r.batch.Backup.Unix(),
			func(*leaderboard.ImportedBoard) {}, r.score)
	}
}

func (r *pass) score(s *leaderboard.ImportedRecord, _ bool) {
	if hasOnlyJoined := s.Writes == 0 && s.Score == 0; hasOnlyJoined {
		return // restoring it would give a tournament's entrant a real score of 0
	}
	onBoard := func(t game.TouchTarget) bool { return t.Board == s.Board }
	if p := r.player(s.Owner); p != nil && slices.ContainsFunc(p.Targets, onBoard) {
		p.Scores = append(p.Scores, game.SavedScore{Board: s.Board, Period: int(s.End),
			Score: route.Int64(s.Score), Subscore: route.Int64(s.Subscore), Metadata: s.Metadata})
	}
}

func (r *pass) row(t *record.Table, row *record.Row) error {
	for t.Name == storage.Objects.Name && len(r.waiting) > 0 {
		p := &r.waiting[0]
		order := compare(*p, route.ID(row.Key[0].UUID()))
		if order < 0 {
			if err := r.finishPlayer(); err != nil {
				return err
			}
			continue
		}
		target := game.TouchTarget{Collection: row.Key[1].Text(), Key: row.Key[2].Text()}
		if order > 0 || !slices.Contains(r.batch.Collections, target.Collection) &&
			!slices.Contains(p.Targets, target) {
			break
		}
		o, err := storage.Exported(row)
		p.Objects = append(p.Objects, game.SavedObject{Collection: o.Collection, Key: o.Key,
			Value: []byte(o.Value), Read: int(o.Read), Write: int(o.Write)})
		r.bytes += row.Bytes()
		return err
	}
	return nil
}

// finishPlayer adds the first waiting player to the batch, and sends a full or last batch.
func (r *pass) finishPlayer() error {
	r.batch.Players = append(r.batch.Players, r.waiting[0])
	r.waiting[0] = game.SavedPlayer{}
	r.waiting = r.waiting[1:]
	if len(r.waiting) > 0 && len(r.batch.Players) < route.PageMax && r.bytes < batchBytes {
		return nil
	}
	done, err := r.send()
	r.done.Players = append(r.done.Players, done...)
	r.batch.Players = nil
	r.bytes = 0
	return unfinished(err)
}

// send restores the batch's objects and then its scores, and merges the replies.
func (r *pass) send() ([]game.RestoredPlayer, error) {
	var objects game.RestoredPlayers
	var err error
	if r.hasObjects(r.batch.Players) {
		objects, err = r.call(game.RestoreObjects)
	}
	if err != nil || !hasTarget(r.batch.Players, isScore) {
		return objects.Players, err
	}
	for i := range r.batch.Players {
		r.batch.Players[i].Objects = nil
	}
	scores, err := r.call(game.RestoreScores)
	if err != nil || objects.Players == nil {
		return scores.Players, err
	} else if len(scores.Players) != len(objects.Players) {
		return nil, fmt.Errorf("the node replied for %d of %d players",
			len(scores.Players), len(objects.Players))
	}
	for i, s := range scores.Players {
		p := &objects.Players[i]
		p.Scores = s.Scores
		p.Decisions = append(p.Decisions, s.Decisions...)
		p.Sanction = s.Sanction
		p.Skipped = cmp.Or(p.Skipped, s.Skipped)
	}
	return objects.Players, nil
}

func (r *pass) call(
	to route.Typed[game.RestoreRequest, game.RestoredPlayers],
) (game.RestoredPlayers, error) {
	reply, err := adminclient.Resend(r.ctx, r.node, to, &r.batch)
	if reply.DecisionsFrom.After(r.done.DecisionsFrom) {
		r.done.DecisionsFrom = reply.DecisionsFrom
	}
	return reply, err
}
