package dbhistory

import (
	"context"
	"maps"
	"time"

	"github.com/thronggrid/throng/durable/sql"
)

const (
	// A mark's number is the Choice.Number, followed by countBits bits that count the marks. Even
	// after a crash, a node's marks on a new server are therefore higher than all on the old one.
	countBits = 32

	// markTimeout is short, so that a failure is noticed soon. The first mark on a server gets as
	// long as a transaction, because none is admitted without it.
	markTimeout      = 2 * time.Second
	firstMarkTimeout = 10 * time.Second
	heartbeatTimeout = time.Second
	// markErrorsMax is how many marks may fail in a database that answers, before the node reports
	// that, and serves without marks.
	markErrorsMax = 10
	// idleMarksPerSave is how rarely a node saves its mark while it commits nothing.
	idleMarksPerSave = 10
	// unsavedMax is how long a node may have worked after the last mark that it has saved.
	unsavedMax = (idleMarksPerSave + 5) * Interval
)

// choiceOf returns the Choice.Number under which a mark was written.
func choiceOf(m sql.Mark) uint64 { return uint64(m.Number) >> countBits }

// serve writes a mark and a heartbeat to the chosen server, and admits transactions there. It
// reports whether the server answers.
func (k *Keeper) serve(ctx context.Context, choice Choice) bool {
	markErr := k.mark(ctx, choice)
	limited, cancel := context.WithTimeout(ctx, heartbeatTimeout)
	defer cancel()
	answers := k.options.Store.Heartbeat(limited) == nil
	if markErr != nil && !answers {
		k.markErrors = 0
		return false
	}
	k.noteReached()
	k.countMarkError(markErr)

	k.mu.Lock()
	defer k.mu.Unlock()
	if k.state.Choice != choice {
		return false
	}
	k.status.Unmarked = k.markErrors >= markErrorsMax
	k.status.Checked = markErr == nil || k.status.Unmarked
	if k.status.Checked && !k.Admitted() {
		k.admitted.Store(&choice.Server)
		k.log.Info("using the cluster's database server", "server", choice.Name)
	}
	k.status.Serving = answers && k.Admitted()
	return k.Admitted()
}

func (k *Keeper) countMarkError(err error) {
	if err == nil {
		k.markErrors = 0
		return
	}
	k.markErrors++
	if k.markErrors == markErrorsMax {
		k.log.Error("cannot write to the table throng_marks", "error", err)
	}
}

// mark checks that the database has everything that this node has written, and writes a new mark.
func (k *Keeper) mark(ctx context.Context, choice Choice) error {
	timeout := markTimeout
	if !k.Admitted() {
		timeout = firstMarkTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	store := k.options.Store
	now := k.clock.Micros()
	commits := store.RecentCommits()
	stored, err := k.checkOwnWrites(ctx, commits)
	if err != nil {
		return err
	}
	next := sql.Mark{Number: k.nextNumber(choice, stored), At: now}
	if err := store.ReplaceMark(ctx, k.options.Node, stored, next); err != nil {
		return err
	}
	k.setMark(next, commits)
	if len(commits) > 0 || next.Number%idleMarksPerSave == 0 || choiceOf(stored) != choiceOf(next) {
		signal(k.unsaved)
	}
	return nil
}

// checkOwnWrites records a loss if the node's last mark or one of the commits is missing. It
// returns the mark that the database has.
func (k *Keeper) checkOwnWrites(ctx context.Context, commits []sql.Commit) (sql.Mark, error) {
	stored, err := k.options.Store.ReadMark(ctx, k.options.Node)
	if err != nil {
		return stored, err
	}
	hasCommits, err := k.options.Store.HasCommits(ctx, commits)
	if err != nil {
		return stored, err
	}
	last := k.lastMark()
	if stored.Number < last.Number || !hasCommits {
		lastWrite := max(last.At, lastCommit(commits))
		k.foundLoss(min(stored.At, lastWrite), lastWrite)
		k.setMark(stored, commits) // so that the loss is found only once
	}
	return stored, nil
}

// nextNumber returns a number above every mark that this node has written to any server.
func (k *Keeper) nextNumber(choice Choice, stored sql.Mark) int64 {
	k.mu.Lock()
	defer k.mu.Unlock()
	first := int64(choice.Number << countBits)
	k.state.Highest = max(k.state.Highest, stored.Number, first) + 1
	return k.state.Highest
}

func (k *Keeper) lastMark() sql.Mark {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.state.Mark
}

// notePeerMark remembers what another node has written, in case that node never returns.
func (k *Keeper) notePeerMark(node uint32, m sql.Mark) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if m.Number <= k.state.PeerMarks[node].Number {
		return
	}
	if k.state.PeerMarks == nil {
		k.state.PeerMarks = map[uint32]sql.Mark{}
	}
	k.state.PeerMarks[node] = m
	signal(k.unsaved)
}

// knownMarks returns the last known mark of each node, including this one.
func (k *Keeper) knownMarks() map[uint32]sql.Mark {
	k.mu.Lock()
	defer k.mu.Unlock()
	marks := map[uint32]sql.Mark{k.options.Node: k.state.Mark}
	maps.Copy(marks, k.state.PeerMarks)
	return marks
}

// setMark replaces the known marks and some commits with one mark that stands for them all.
func (k *Keeper) setMark(m sql.Mark, replaced []sql.Commit) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.state.Mark = m
	k.state.PeerMarks = nil
	k.options.Store.ForgetCommits(replaced)
}

// lastCommit returns the time of the latest commit, or 0.
func lastCommit(commits []sql.Commit) (at int64) {
	for _, c := range commits {
		at = max(at, c.At)
	}
	return at
}
