package steplog

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
)

func FuzzRows(f *testing.F) {
	f.Add((&Entry{IsEnd: true, Function: "match:table", Payments: []Payment{{grid.ID{1}, "coins", -10}}}).row().Doc)
	f.Add((&Lost{Module: "table", LastWrite: 5, Stakes: "coins -10"}).row().Doc)
	f.Fuzz(func(t *testing.T, doc []byte) {
		row := new(Entry).row()
		row.Doc = doc
		if e, err := parseEntry(row); err == nil {
			if again, err := parseEntry(e.row()); err != nil || !reflect.DeepEqual(again, e) {
				t.Errorf("%+v comes back as %+v, %v", e, again, err)
			}
		}
		row = new(Lost).row()
		row.Doc = doc
		if l, err := parseLost(row); err == nil {
			if again, err := parseLost(l.row()); err != nil || again != l {
				t.Errorf("%+v comes back as %+v, %v", l, again, err)
			}
		}
	})
}

func newPast(t *testing.T) *Past {
	store, err := memory.New(Tables...)
	if err != nil {
		t.Fatal(err)
	}
	return &Past{Database: store, Clock: clock.Real(), To: 100, At: time.Now().UnixMicro()}
}

func TestLostMatches(t *testing.T) {
	task := grid.ID{9}
	paid := func(at int64, step grid.ID, function string, amount int64) Entry {
		return Entry{At: at, Step: step, Function: function, Payments: []Payment{{grid.ID{1}, "coins", amount}}}
	}
	stake := paid(110, grid.ID{8}, "match:table", -10)
	prize := paid(130, task, "match_task:table/pay", 25)
	endWithTask := Entry{At: 120, IsEnd: true, Function: "match:table", Tasks: 1}
	for name, c := range map[string]struct {
		rows []Entry
		want string // the end of the stakes, or "" if it is not lost
	}{
		"running":                 {[]Entry{stake}, "coins -10"},
		"ended":                   {[]Entry{stake, {At: 120, IsEnd: true}}, ""},
		"a job":                   {[]Entry{paid(110, grid.ID{8}, "cron:daily", 5)}, ""},
		"paid only by a task":     {[]Entry{prize, {At: 140, Step: task, IsEnd: true}}, "coins +25"},
		"its task has not run":    {[]Entry{endWithTask}, "tasks: 1"},
		"its task has not ended":  {[]Entry{stake, endWithTask, prize}, "coins +15, unfinished tasks: 1"},
		"its task has ended":      {[]Entry{stake, endWithTask, prize, {At: 140, Step: task, IsEnd: true}}, ""},
		"its task was restored":   {[]Entry{{At: 90, IsEnd: true, Tasks: 1}, prize}, ""},
		"paid before the restore": {[]Entry{paid(90, grid.ID{8}, "match:table", -10)}, ""},
	} {
		p := newPast(t)
		for _, e := range c.rows {
			e.Owner = grid.ID{7}
			_ = p.Database.Update(t.Context(), func(tx record.Tx) error { return Put(tx, &e) })
		}
		_, findErr := p.FindLost(t.Context())
		lost, err := p.ListLost(t.Context(), grid.ID{}, 10)
		isRight := len(lost) == 0
		if c.want != "" {
			isRight = len(lost) == 1 && lost[0].Module == "table" && strings.HasSuffix(lost[0].Stakes, c.want)
		}
		if err := errors.Join(findErr, err); err != nil || !isRight {
			t.Errorf("%s: got %+v and %v, want %q", name, lost, err, c.want)
		}
	}
}

func TestOneNodeAtATimeReconciles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPast(t)
		crash := errors.New("the node has stopped")
		_ = p.Reconcile(t.Context(), 9, func(context.Context) error { return crash })
		var runs atomic.Int64
		slowly := func(ctx context.Context) error {
			runs.Add(1)
			return clock.Sleep(ctx, p.Clock, 10*reconcileTurn)
		}
		var nodes sync.WaitGroup
		for node := range uint32(3) {
			nodes.Go(func() {
				for p.Reconcile(t.Context(), node+1, slowly) != nil {
					time.Sleep(time.Second)
				}
			})
		}
		nodes.Wait()
		if runs.Load() != 1 {
			t.Errorf("it was reconciled %d times", runs.Load())
		}
	})
}
