package backend

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/bundle"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/touch"
)

// toucher notes the objects and scores that a request changes. Its Write has the fields that
// they share.
type toucher struct {
	to     *touch.Recorder
	period int64 // of the scores
	touch.Write
}

func (t *toucher) request(q grid.Request) {
	switch q := q.(type) {
	case *storage.WriteRequest:
		for i := range q.Objects {
			t.object(q.Objects[i].ID())
		}
	case *storage.DeleteRequest:
		for _, id := range q.Objects {
			t.object(id)
		}
	case *leaderboard.WriteRequest:
		t.score(q.Owner, q.Board)
	case *leaderboard.SubmitRequest:
		t.score(q.Owner, q.Board)
	case *leaderboard.RemoveRequest:
		t.score(q.Owner, q.Board)
	case *leaderboard.DeleteRequest:
		t.score(grid.ID{}, q.Board)
	case *bundle.Request:
		for _, part := range q.Writes { // Commit puts a purchase first
			t.request(part.Request())
		}
	case *purchase.RecordRequest:
		t.Grants = true
	}
}

func (t *toucher) object(id storage.ObjectID) {
	t.Owner = id.Owner
	t.Target = touch.Target{Collection: id.Collection, Key: id.Key}
	t.to.Note(&t.Write)
}

func (t *toucher) score(owner grid.ID, board string) {
	t.Owner = owner
	t.Target = touch.Target{Board: board, Period: t.period}
	t.to.Note(&t.Write)
}
