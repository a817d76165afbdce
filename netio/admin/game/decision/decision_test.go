package decision

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/admin/route"
)

// auditLog serves an audit log without a node.
type auditLog struct {
	grid.Calls
	mu      sync.Mutex
	state   grid.State
	queries int
}

func (l *auditLog) Repeat(_ context.Context, _ grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state.Apply(nil, kind, body, nil)
}

func (l *auditLog) Query(_ context.Context, _ grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	l.queries++
	return l.state.Query(kind, body, nil)
}

var (
	ann, bob = grid.UserID("custom", "ann"), grid.UserID("custom", "bob")
	backup   = time.Unix(1000, 0)
	sword    = storage.ObjectID{Collection: "items", Key: "sword", Owner: ann}
)

// entry is a change by staff, ten seconds after the backup. $ann and $bob stand for ids.
type entry struct {
	action, target, details, result string
	players                         []grid.ID
	class                           audit.Class
	earlier                         time.Duration
}

func newAuditLog() *auditLog { return &auditLog{state: audit.Feature.State.New()} }

func (l *auditLog) store(t *testing.T, entries ...entry) {
	for _, x := range entries {
		at := backup.Add(10*time.Second - x.earlier)
		e := audit.Entry{ID: audit.NewID(at, "x"), Time: at, Action: x.action, Details: x.details,
			Target: strings.NewReplacer("$ann", ann.String(), "$bob", bob.String()).Replace(x.target), Result: x.result}
		if e.Result == "" {
			e.Result = audit.OK
		}
		e.Truncate()
		e.SetPlayers(x.players)
		must(t, audit.Store(t.Context(), l, x.class, &e))
	}
}

func (l *auditLog) read(t *testing.T, r *Reader, since time.Time) (*Log, Player) {
	log, err := r.Read(t.Context(), &route.Env{Calls: l}, since)
	must(t, err)
	p, err := log.Of(t.Context(), ann)
	must(t, err)
	return log, p
}

func read(t *testing.T, entries ...entry) (*Log, Player) {
	l := newAuditLog()
	l.store(t, entries...)
	return l.read(t, new(Reader), backup)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The entries have the forms that released nodes write, except the itemised ones.
func TestEffects(t *testing.T) {
	many := strings.Repeat("items/other/$bob/", 20)
	shield := itemID(storage.ObjectID{Collection: "items", Key: "shield", Owner: ann})
	for _, c := range []struct {
		entry
		object, score Effect
	}{
		{entry{action: "storage.write", target: "$ann/items/sword"}, Changed, None},
		{entry{action: "storage.write", target: "$ann/items/sword2"}, None, None},
		{entry{action: "storage.write", target: "$bob/items/sword"}, None, None},
		{entry{action: "storage.write", target: "$ann/items/sword", details: route.NoChange}, None, None},
		{entry{action: "storage.write", target: "items/sword/$ann", class: audit.Backend}, None, None},
		{entry{action: "storage.write", target: "items/a/$ann/items/sword/$bob"}, None, None},
		{entry{action: "storage.write", target: many, players: []grid.ID{ann}}, Possible, None},
		{entry{action: "storage.write", target: many}, None, None},
		{entry{action: "storage.delete", target: "items/a/$bob/items/sword/$ann"}, Removed, None},
		{entry{action: "storage.delete", target: "$ann/items/sword", result: audit.Unknown}, Possible, None},
		{entry{action: "storage.delete", target: "$ann/items/sword", result: audit.Failed}, None, None},
		{entry{action: "storage.delete", target: "$ann/items/sword", earlier: time.Minute}, None, None},
		{entry{action: "storage.restore", players: []grid.ID{ann}}, None, None},
		{entry{action: "storage.import", target: "a items", players: []grid.ID{ann}}, Possible, None},
		{entry{action: "storage.import", target: "items2", players: []grid.ID{ann}}, None, None},
		{entry{action: "storage.import", target: "items", players: []grid.ID{bob}}, None, None},
		{entry{action: "storage.import", target: "items", details: "itemised=true",
			players: []grid.ID{ann, listStart, itemID(sword)}}, Changed, None},
		{entry{action: "storage.import", target: "items", details: "itemised=true",
			players: []grid.ID{ann, listStart, shield}}, None, None},
		{entry{action: "player.import", target: "$ann", details: "changes=2", result: audit.Failed}, Changed, None},
		{entry{action: "player.delete", target: "$ann"}, Changed, Changed},
		{entry{action: "explorer.call", target: "DeleteStorageObjects/$ann"}, Possible, None},
		{entry{action: "explorer.call", target: "DeleteAccount/$ann"}, Changed, Changed},
		{entry{action: "explorer.call", target: "rpc/buy/$ann"}, None, None},
		{entry{action: "score.remove", target: "top/$ann"}, None, Removed},
		{entry{action: "score.remove", target: "top/$ann", details: "period=2000"}, None, Removed},
		{entry{action: "score.remove", target: "top/$ann", details: "period=500"}, None, None},
		{entry{action: "score.remove", target: "top/$ann", details: `player="a period=5 "`}, None, Removed},
		{entry{action: "score.remove", target: "stop/$ann"}, None, None},
		{entry{action: "score.set", target: "top/$ann", details: "score=5"}, None, Scored},
		{entry{action: "board.write", target: "top/$ann"}, None, Changed},
		{entry{action: "board.delete", target: "top"}, None, Removed},
	} {
		l, p := read(t, c.entry)
		object, err := p.Object(t.Context(), "items", "sword", 0)
		must(t, err)
		score := p.Score("top", 2000, func(time.Time) bool { return true })
		if object.Effect != c.object || score.Effect != c.score || !l.CompleteFrom.IsZero() {
			t.Errorf("%+v: the effects are %d and %d, complete from %v", c, object.Effect, score.Effect, l.CompleteFrom)
		}
	}
}

func TestLatestDecisionCounts(t *testing.T) {
	_, p := read(t,
		entry{action: "score.set", target: "top/$ann", details: "score=5 old_score=9 old_subscore=3"},
		entry{action: "board.delete", target: "top", earlier: time.Second},
		entry{action: "storage.import", target: "items", players: []grid.ID{ann}, earlier: 2 * time.Second},
		entry{action: "storage.delete", target: "$ann/items/sword", earlier: 5 * time.Second})
	if d := p.Score("top", 0, func(time.Time) bool { return true }); d.Score != 5 || d.Subscore != 3 {
		t.Errorf("the score: %+v", d)
	}
	if d := p.Score("top", 9, func(time.Time) bool { return false }); d.Effect != Removed {
		t.Errorf("the score of another period: %+v", d)
	}
	d, err := p.Object(t.Context(), "items", "sword", backup.Add(6*time.Second).UnixMicro())
	if err != nil || d.Effect != Removed {
		t.Errorf("an object that has not changed since the import: %+v, %v", d, err)
	}
}

func TestLostDecisionsAreReported(t *testing.T) {
	evicted := entry{action: "storage.import", target: "items", details: "itemised=true"}
	if l, _ := read(t, evicted); l.CompleteFrom.IsZero() {
		t.Error("an import has lost its list unnoticed")
	}
	text := strings.Repeat("x", audit.FieldBytesMax)
	flood := []entry{{action: "score.remove", target: "top/$ann", earlier: 9 * time.Second}}
	for i := range 21_000 {
		flood = append(flood, entry{action: text, target: text, details: text, earlier: time.Duration(i) * 1000})
	}
	full, r := newAuditLog(), new(Reader)
	full.store(t, flood...)
	for range 2 { // the second read does not reach the start of the log
		l, p := full.read(t, r, backup)
		if len(p.entries) > 0 || !l.CompleteFrom.After(backup.Add(time.Second)) {
			t.Errorf("%d decisions are left, and the log is complete from %v", len(p.entries), l.CompleteFrom)
		}
	}
}

func TestLaterBatchesReadOnlyTheEndOfTheLog(t *testing.T) {
	l, r := newAuditLog(), new(Reader)
	l.store(t, entry{action: "score.remove", target: "old/$ann"})
	for i := range 1000 {
		l.store(t, entry{action: "wallet.update", earlier: time.Duration(i+1) * time.Microsecond})
	}
	running := entry{action: "score.remove", target: "top/$ann", result: audit.Unknown, earlier: time.Until(backup)}
	l.store(t, running)
	l.read(t, r, backup)

	running.result = audit.OK
	l.store(t, running, entry{action: "score.remove", target: "new/$ann", earlier: running.earlier - time.Second})
	l.queries = 0
	_, p := l.read(t, r, backup)
	if l.queries != 1 || len(p.entries) != 3 {
		t.Errorf("%d queries have found %d decisions", l.queries, len(p.entries))
	}
	for _, board := range []string{"old", "top", "new"} {
		if d := p.Score(board, 0, func(time.Time) bool { return true }); d.Effect != Removed {
			t.Errorf("%s: %+v", board, d)
		}
	}
	if _, p := l.read(t, r, backup.Add(time.Minute)); len(p.entries) != 2 {
		t.Errorf("%d decisions follow a later backup", len(p.entries))
	}
}
