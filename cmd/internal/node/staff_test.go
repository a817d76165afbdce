package node

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

func TestRestoreWaitsForDecisionsInTheBacklog(t *testing.T) {
	type pending struct {
		Class audit.Class `json:"class"`
		audit.Entry
	}
	c := testConfig(t)
	program.Must(t, startNode(t, c).Stop(t.Context()))
	e := route.NewEntry()
	e.Actor, e.Action, e.Target, e.Result = route.ByToken, "board.delete", "weekly", audit.OK
	backlog, err := json.Marshal([]pending{{audit.Changes, e}})
	program.Must(t, err)
	program.Must(t, os.WriteFile(filepath.Join(c.Node.DataDir, datadir.AuditBacklog), backlog, 0o600))

	n := startNode(t, c)
	env, since := n.adminEnv(), e.Time.Add(-time.Hour)
	program.Eventually(t, "the decisions can be read", func() bool {
		_, err = n.decisions.Read(t.Context(), &env, since)
		return fault.CodeOf(err) != fault.Unavailable
	})
	program.Must(t, err)
	isStored := false
	_, err = audit.ChangesSince(t.Context(), env.Calls, since, func(stored *audit.Entry) {
		isStored = isStored || stored.ID == e.ID
	})
	if err != nil || !isStored {
		t.Errorf("the decisions were read without the one in the backlog: %v", err)
	}
}
