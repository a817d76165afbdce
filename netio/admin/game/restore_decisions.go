package game

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/touch"
	"github.com/thronggrid/throng/netio/admin/game/decision"
)

// What a restore does about a decision of staff.
const (
	DecisionKept        = "kept"         // the target stays as it is
	DecisionNotRepaired = "not_repaired" // it stays, although faulty code has written to it since
	DecisionReapplied   = "reapplied"    // it returns to the state that staff left
	DecisionOverwritten = "overwritten"  // it returns to the backup's state
)

// StaffDecision is the latest change by staff to an object or score since the backup.
type StaffDecision struct {
	TouchTarget
	Time    time.Time `json:"time"`
	Action  string    `json:"action,omitempty"` // as in the audit log; missing in a review
	Outcome string    `json:"outcome"`          // such as DecisionKept
	// Uncertain is set if the audit log does not say whether the action has changed this target.
	Uncertain bool `json:"uncertain,omitempty"`
}

func (t TouchTarget) target() touch.Target {
	return touch.Target{Collection: t.Collection, Key: t.Key, Board: t.Board,
		Period: int64(t.Period)}
}

func touchTarget(t touch.Target) TouchTarget { return targetOf(&touch.Touch{Target: t}) }

// faultyWrites selects the writes that any of its items selects.
type faultyWrites []grid.Writes

func faultyWritesOf(filters []WriteFilter) (all faultyWrites, _ error) {
	for _, f := range filters {
		w, err := f.writes()
		if err != nil {
			return nil, err
		}
		all = append(all, w)
	}
	return all, nil
}

// targetHistory sums up the touches of one object or score. Times are in Unix microseconds, or 0.
type targetHistory struct {
	changed int64 // the last write
	damaged int64 // the last faulty write
	// restored is set if the same restore was done before. Repeating it would lose later progress.
	restored bool
}

func (r *playerRestore) historyOf(targets ...touch.Target) (h targetHistory) {
	due := false
	for i := range r.touches {
		t := &r.touches[i]
		if !slices.Contains(targets, t.Target) {
			continue
		}
		h.changed = max(h.changed, t.Last)
		for _, w := range r.faulty {
			if !t.Matches(&w) {
				continue
			}
			h.damaged = max(h.damaged, t.LastIn(&w))
			overruled := t.Decided != 0 && r.request.OverwriteDecisions
			due = due || overruled || !t.Repaired(&w) || t.Backup != r.backup()
		}
	}
	h.restored = h.damaged != 0 && !due
	if len(r.faulty) == 0 {
		h.damaged = h.changed
	}
	return h
}

// judge returns what the restore does about a decision, or "" if there is no conflict. The
// argument differs is set if the target differs from the backup.
func (r *playerRestore) judge(d *decision.Decision, h *targetHistory, differs bool) string {
	// Whole collections also lose the writes of clients, which leave no touch.
	writtenSince := h.damaged > d.Time.UnixMicro() || len(r.request.Collections) > 0
	switch {
	case d.Effect == decision.None:
		return ""
	case d.HasState() && writtenSince && !r.request.OverwriteDecisions:
		return DecisionReapplied
	case !differs:
		return ""
	case r.request.OverwriteDecisions:
		return DecisionOverwritten
	}
	return keptAfter(d, h)
}

// keptAfter returns the verdict for a target that stays as it is.
func keptAfter(d *decision.Decision, h *targetHistory) string {
	if h.damaged > d.Time.UnixMicro() {
		return DecisionNotRepaired
	}
	return DecisionKept
}

func outcomeOf(d *decision.Decision, verdict string) touch.Outcome {
	if verdict == "" || verdict == DecisionOverwritten {
		return touch.Outcome{}
	}
	return touch.Outcome{Decided: d.Time.UnixMicro(), Kept: verdict != DecisionReapplied}
}

func (r *playerRestore) addDecision(t touch.Target, d *decision.Decision, verdict string) {
	if verdict != "" {
		r.done.Decisions = append(r.done.Decisions, StaffDecision{touchTarget(t), d.Time, d.Action,
			verdict, d.Effect == decision.Possible})
	}
}
