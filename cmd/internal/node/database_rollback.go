package node

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/shard/cluster"
)

const (
	// historySetting holds a databaseHistory, so that a node also notices a restore of the database
	// while it was stopped. It is saved every historySaveMarks marks, on a loss and at a stop.
	historySetting   = "database-history"
	historySaveMarks = 10
	// unmarkedMax is how many marks may fail in a database that answers, before that is a problem.
	unmarkedMax = 10
	// lossShownFor is how long the status and the metrics show a repaired loss.
	lossShownFor = 24 * time.Hour
	// redoMargin covers deletions that were in progress when the lost period began.
	redoMargin = 10 * time.Minute
)

// databaseHistory is what a node knows about the past of its database.
type databaseHistory struct {
	Cluster grid.ID
	Mark    sql.Mark
	Loss    loss
}

// loss is a period whose commits the database may have lost. Times are in µs.
type loss struct {
	From, Until int64
	Found       int64
	Repaired    bool
}

func (l loss) pending() bool { return l.Until != 0 && !l.Repaired }

// rollbacks holds the node's databaseHistory.
type rollbacks struct {
	mu      sync.Mutex
	history databaseHistory
	losses  int // counts the calls of noteLoss

	// These belong to repairLoss.
	repairing int         // the value of losses when the repair began
	left      []grid.Slot // the slots to write again; nil if no repair has begun
}

func (r *rollbacks) get() (_ databaseHistory, losses int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.history, r.losses
}

func (r *rollbacks) loss() loss {
	h, _ := r.get()
	return h.Loss
}

// loadDatabaseHistory reads the history, unless it belongs to the cluster of a backup.
func (n *Node) loadDatabaseHistory() error {
	var h databaseHistory
	b, err := n.core.Shards.Setting(historySetting)
	if err == nil && b != nil {
		err = json.Unmarshal(b, &h)
	}
	if id := n.core.Topology.Topology().Cluster; h.Cluster != id {
		h = databaseHistory{Cluster: id}
	}
	n.rollbacks.mu.Lock()
	defer n.rollbacks.mu.Unlock()
	n.rollbacks.history = h
	return err
}

// watchDatabase sends the database's heartbeats and looks for lost commits, until ctx is done.
func (n *Node) watchDatabase(ctx context.Context) {
	saved, _ := n.rollbacks.get()
	for running := true; running; {
		err, d := n.advanceMark(ctx), n.database
		if d.heartbeat(ctx); err == nil || d.fails.Load() {
			d.unmarked.Store(0)
		} else if d.unmarked.Add(1) == unmarkedMax {
			n.log.Error("cannot write to the table throng_marks", "error", err)
		}
		d.checked.Store(err == nil || d.unmarked.Load() >= unmarkedMax)
		running = clock.Wait(n.clock, heartbeatInterval, ctx.Done())
		h, _ := n.rollbacks.get()
		if !running || h.Loss != saved.Loss || h.Mark.Number >= saved.Mark.Number+historySaveMarks {
			b, _ := json.Marshal(h) // it holds only numbers
			if err := n.core.Shards.PutSetting(historySetting, b); err == nil {
				saved = h // the log reports a failed disk
			}
		}
	}
}

func (n *Node) advanceMark(ctx context.Context) error {
	r := &n.rollbacks
	h, _ := r.get()
	try, cancel := context.WithTimeout(ctx, 2*pingTimeout)
	defer cancel()
	mark, intact, err := n.database.Advance(try, n.core.Cluster.Number(), h.Mark)
	if intact != 0 { // other nodes may have read the lost commits without making any
		// The node may have been down for days, and its saved mark is a few seconds old.
		now, unsaved := n.clock.Micros(), (historySaveMarks+5)*heartbeatInterval.Microseconds()
		l := loss{From: intact, Until: min(now, h.Mark.At+unsaved), Found: now}
		n.noteLoss(l)
		gather[struct{}](ctx, n, topicLoss, l)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.history.Mark = mark
	return err
}

// noteLoss records a loss that this node or another has found, and has it repaired.
func (n *Node) noteLoss(l loss) struct{} {
	r := &n.rollbacks
	r.mu.Lock()
	defer r.mu.Unlock()
	if was := r.history.Loss; was.pending() || l.From < was.Until {
		l.From, l.Until = min(l.From, was.From), max(l.Until, was.Until)
	}
	if l.From != r.history.Loss.From {
		n.log.Error("the database has gone back in time, and has lost commits of this period: "+
			"see "+fault.Manual+"operate/database-rollback.md",
			"from", utc(l.From), "until", utc(l.Until))
	}
	r.history.Loss = l
	r.losses++
	return struct{}{}
}

// forgetDatabase resets everything that this process remembers about the database. A new cache
// belongs here. Requests are running meanwhile, so a reset must also discard the reads in flight.
func (n *Node) forgetDatabase(ctx context.Context) error {
	if err := n.database.Remigrate(ctx); err != nil {
		return err
	}
	n.tasks.Load(ctx)
	n.indexes.Rebuild()
	return nil
}

// repairLoss repairs the pending loss, if there is one. The caller retries after an error.
func (n *Node) repairLoss(ctx context.Context) error {
	r := &n.rollbacks
	h, losses := r.get()
	if !h.Loss.pending() {
		return nil
	}
	if r.left == nil || r.repairing != losses {
		if err := n.forgetDatabase(ctx); err != nil {
			return err
		}
		r.repairing, r.left = losses, nil
		for s := range grid.Slot(grid.Slots) {
			r.left = append(r.left, s)
		}
	}
	// Every replica takes part, so that no change of leader can leave a slot out.
	for ; len(r.left) > 0; r.left = r.left[1:] {
		s := r.left[0]
		if m := n.core.Shards.Machine(n.core.Shards.ShardOf(s)); m != nil {
			redo := m.Redo(s, h.Loss.From-redoMargin.Microseconds())
			if err := redo.Write(ctx, &n.services); err != nil {
				r.left = append(r.left[1:], s)
				return err
			}
		}
	}
	if err := outbox.Sweep(ctx, &n.services, n.log); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.losses == losses {
		r.history.Loss.Repaired = true
		n.log.Info("wrote this node's chat messages and deletions to the database again")
	}
	return nil
}

// recentLoss returns the loss to show to the operator, or the zero value.
func (n *Node) recentLoss() loss {
	l := n.rollbacks.loss()
	if l.Repaired && n.clock.Micros()-l.Found > lossShownFor.Microseconds() {
		return loss{}
	}
	return l
}

func (l loss) problem() cluster.Problem {
	p := cluster.Problem{Check: checkRollback, Warning: l.Repaired,
		Text: fmt.Sprintf("found that the database went back in time, and lost commits from "+
			"%s to %s", utc(l.From), utc(l.Until)),
		Remedy: "follow " + fault.Manual + "operate/database-rollback.md"}
	if !l.Repaired {
		p.Remedy = "wait while the nodes write their data again, then " + p.Remedy
	}
	return p
}

func (l loss) metrics(r *metrics.Registry) {
	r.Gauge("throng_database_lost_from_timestamp_seconds", "Start of the period whose commits "+
		"the database has lost, for a day after the loss; otherwise 0.", metrics.Seconds(l.From))
	r.Gauge("throng_database_lost_until_timestamp_seconds", "End of the period whose commits "+
		"the database has lost, for a day after the loss; otherwise 0.", metrics.Seconds(l.Until))
}

func utc(micros int64) string { return time.UnixMicro(micros).UTC().Format(time.RFC3339) }
