package js_test

import (
	"context"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/gamesql"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/js"
)

// stalledDatabase is a fake database that blocks each statement until it is cancelled. It first sends nil on the
// channel, to signal that the statement has started.
type stalledDatabase chan error

func (d stalledDatabase) Run(ctx context.Context, _ gamesql.Statement) (gamesql.Result, error) {
	d <- nil
	<-ctx.Done()
	return gamesql.Result{}, ctx.Err()
}

func TestWaitingCallsShareAMemoryLimit(t *testing.T) {
	events := make(stalledDatabase, 1000)
	code := rpc(`let data = new ArrayBuffer(payload == "small" ? 5e5 : 3 << 20)
		if (payload == "garbage") data = null
		nk.sqlExec("SELECT 1")
		return "" + data`)
	w := scripttest.New(t, script.Languages{js.Read}, map[string]string{"index.js": code}, func(o *script.Options) {
		o.SQL, o.Limits.Bytes, o.Limits.Time = events, 4<<20, time.Hour
	})
	for range 2 { // the second round shows that the first has released its memory
		ctx, cancel := context.WithCancel(t.Context())
		waiting := 0
		call := func(payload string) (err error) {
			go func() {
				_, err := w.Runtime.Call(ctx, &grid.Caller{Server: true}, "f", payload, "")
				events <- err
			}()
			if err = <-events; err == nil {
				waiting++
			}
			return err
		}
		var err error
		for err == nil && waiting < 60 {
			err = call("large")
		}
		wantError(t, err, "too much memory in total")
		if waiting < 128/3 {
			t.Errorf("only %d calls fit", waiting)
		}
		equal(t, call("small"), nil)
		equal(t, call("garbage"), nil)
		for cancel(); waiting > 0; waiting-- {
			<-events
		}
	}
}
