package deploy_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// outage fails the writes of a match's steps.
type outage struct {
	*call.Client
	isOn atomic.Bool
}

func (o *outage) CallNumbered(
	ctx context.Context, by grid.Caller, k grid.Kind, q grid.Request, id grid.RequestID,
) ([]byte, error) {
	if o.isOn.Load() {
		return nil, fault.New(fault.Unavailable, "the database is down")
	}
	return o.Client.CallNumbered(ctx, by, k, q, id)
}

// A durable match of an earlier version waits for the database. It neither moves nor crashes.
func TestMatchKeepsItsCodeThroughAnOutage(t *testing.T) {
	const code = `import { defineMatch, serve } from "throng";
		const main = defineMatch({ durable: true, state: () => ({}),
			signal({ nk }, data) {
				if (data === "down") nk.localcachePut("down", "yes");
				if (data === "pay") nk.storageWrite([{ collection: "c", key: "k", userId: undefined, value: {} }]);
				return "NAME";
			} });
		export const InitModule = serve({ main }, (ctx, logger, nk) => {
			if (nk.localcacheGet("down")) throw new Error("stands for a storageRead during the outage");
		});`
	for name, initReads := range map[string]bool{"plain InitModule": false, "InitModule reads": true} {
		t.Run(name, func(t *testing.T) {
			withMatches(t, func(c *cluster) {
				one := c.start(1, strings.ReplaceAll(code, "NAME", "old"))
				database := &outage{Client: one.calls}
				one.host.Connect(database)
				id := one.create("main")
				one.reload(strings.ReplaceAll(code, "NAME", "new"))
				if initReads {
					one.wantAnswer(id, "down", "old")
				}
				database.isOn.Store(true)
				go one.signal(id, "pay")
				c.pass(25)
				database.isOn.Store(false)
				c.pass(2)
				one.wantAnswer(id, "", "old")
				if loads := strings.Count(one.log.String(), "loaded an earlier version"); loads > 0 {
					c.Errorf("the match has loaded its version again %d times", loads)
				}
			})
		})
	}
}
