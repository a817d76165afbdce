package game

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/touch"
	"github.com/thronggrid/throng/netio/admin/game/decision"
	"github.com/thronggrid/throng/netio/admin/route"
)

// RestoreRequest replaces some collections or Targets of up to route.PageMax players,
// each player's objects atomically. Like an import, it undoes no later decision about an account.
//
// # Invariants
//
//	I1  Without OverwriteDecisions, a target that staff have changed since the backup either stays
//	    as it is, or returns to the state that they left. The reply names it in both cases.
//	I2  The reply names each charge in the ledger that has paid for a write which the restore
//	    undoes.
//	I3  A preview has the same reply as the restore.
//	I4  Without OverwritePurchases, an object stays if a purchase or a store's notification has
//	    changed it since the backup. If faulty code wrote to it later, the reply names it too.
type RestoreRequest struct {
	Backup      time.Time     `json:"backup" audit:"detail"` // when it was taken
	Collections []string      `json:"collections" audit:"detail"`
	Players     []SavedPlayer `json:"players"`
	Preview     bool          `json:"preview,omitempty" audit:"detail"`
	// OverwritePurchases also restores the objects that a later purchase or refund has changed.
	OverwritePurchases bool `json:"overwrite_purchases,omitempty" audit:"detail"`
	// OverwriteDecisions also restores the objects and scores that staff have changed since then.
	OverwriteDecisions bool `json:"overwrite_decisions,omitempty" audit:"detail"`
	// Filters select the faulty writes to the Targets. Without them, every write counts as faulty.
	Filters []WriteFilter `json:"filters,omitempty"`
}

// SavedPlayer is what a backup has of a player.
type SavedPlayer struct {
	User    route.ID      `json:"user_id"`
	Created time.Time     `json:"created,omitzero"` // missing if the backup lacks the account
	Objects []SavedObject `json:"objects,omitempty"`
	Scores  []SavedScore  `json:"scores,omitempty"`
	// Targets lists the objects or scores to restore, if the request names no collections.
	Targets []TouchTarget `json:"targets,omitempty"`
}

// SavedObject is an object in a backup.
type SavedObject struct {
	Collection string `json:"collection"`
	Key        string `json:"key"`
	Value      []byte `json:"value"`
	Read       int    `json:"read,omitempty"` // a storage.Access
	Write      int    `json:"write,omitempty"`
}

// RestoredPlayers has an entry for each player of a RestoreRequest.
type RestoredPlayers struct {
	Players []RestoredPlayer `json:"players"`
	// DecisionsFrom is set if the audit log has lost some decisions between the backup and then.
	DecisionsFrom time.Time `json:"decisions_known_from,omitzero"`
}

// RestoredPlayer counts the objects that differed from the backup.
type RestoredPlayer struct {
	User    route.ID         `json:"user_id"`
	Written int              `json:"written"`
	Deleted int              `json:"deleted"`
	Skipped string           `json:"skipped,omitempty"` // why the player was left as is
	Objects []RestoredObject `json:"objects,omitempty"`
	Scores  []RestoredScore  `json:"scores,omitempty"`
	// Purchases lists the products bought since the backup, if any object differed.
	Purchases []string `json:"purchases,omitempty"`
	// Refunds lists the products refunded since the backup, if any object differed.
	Refunds      []string        `json:"refunds,omitempty"`
	StoreChanges []StoreChange   `json:"store_changes,omitempty"`
	Paid         *PaidGoods      `json:"paid,omitempty"`
	Decisions    []StaffDecision `json:"decisions,omitempty"`
	// Sanction is "banned" or "shadow-banned", if such a player's scores change. It stays in force.
	Sanction string `json:"sanction,omitempty"`
}

// Changed reports whether the restore changes any of the player's data.
func (p *RestoredPlayer) Changed() bool { return p.Written+p.Deleted+len(p.Scores) > 0 }

// RestoredObject is an object that differed from the backup.
type RestoredObject struct {
	Collection string `json:"collection"`
	Key        string `json:"key"`
	Action     string `json:"action"`           // "write", "delete" or "keep"
	Bought     bool   `json:"bought,omitempty"` // a purchase has granted it since the backup
}

func restoreObjects(c *route.Call, q *RestoreRequest) (out RestoredPlayers, _ error) {
	targeted := slices.ContainsFunc(q.Players, func(p SavedPlayer) bool { return p.Targets != nil })
	if err := cmp.Or(c.Require(route.StorageRead), checkBatch(len(q.Players))); err != nil {
		return out, err
	} else if targeted == (len(q.Collections) > 0) || slices.Contains(q.Collections, "") {
		return out, invalid("name either the collections to restore, or each player's targets")
	}
	return q.each(c, (*playerRestore).objects)
}

// playerRestore restores one player's objects or scores.
type playerRestore struct {
	*route.Call
	*SavedPlayer
	request *RestoreRequest
	faulty  faultyWrites
	log     *decision.Log

	touches  []touch.Touch
	staff    decision.Player
	store    *storeRecord // nil until it is needed
	outcomes map[touch.Target]touch.Outcome
	done     RestoredPlayer
}

// each restores all players of the request, and audits those who have changed.
func (q *RestoreRequest) each(
	c *route.Call, restore func(*playerRestore) error,
) (out RestoredPlayers, _ error) {
	faulty, err := faultyWritesOf(q.Filters)
	if err != nil {
		return out, err
	}
	log, err := route.Service[*decision.Reader](c).Read(c, &c.Env, q.Backup)
	if err != nil {
		return out, err
	}
	out.DecisionsFrom = log.CompleteFrom
	out.Players = make([]RestoredPlayer, len(q.Players))
	err = call.Each(len(q.Players), func(i int) error {
		r := playerRestore{Call: c, SavedPlayer: &q.Players[i], request: q, faulty: faulty,
			log: log, outcomes: map[touch.Target]touch.Outcome{}}
		r.done.User = r.User
		err := restore(&r)
		out.Players[i] = r.done
		return err
	})
	changed := 0
	for _, p := range out.Players {
		if p.Changed() && !q.Preview {
			c.Concerns(grid.ID(p.User))
			changed++
		}
	}
	c.Detail("players", changed)
	c.Unchanged(changed == 0)
	return out, err
}

const accountDeleted = "the account was deleted"

// checkAccount returns why the player must be skipped, or "" if the backup has the same account.
// A player who has registered since the backup loses only targets, never whole collections.
func (r *playerRestore) checkAccount() (_ *account.Account, skipped string, _ error) {
	x, err := accounts(r.Call).Get(r, grid.ID(r.User))
	switch {
	case fault.CodeOf(err) == fault.NotFound:
		return nil, accountDeleted, nil
	case err != nil:
		return nil, "", err
	case r.Created.IsZero() && r.Targets != nil && x.CreatedMicros() >= r.backup():
	case r.Created.IsZero():
		skipped = "the backup does not have the account"
	case x.CreatedMicros() != r.Created.UnixMicro():
		skipped = "the account was created again, or the backup is another game's"
	}
	return x, skipped, nil
}

// backup returns when the backup was taken, in Unix microseconds.
func (r *playerRestore) backup() int64 { return r.request.Backup.UnixMicro() }

// load reads what server code and staff have done to the player.
func (r *playerRestore) load() (err error) {
	r.touches, err = touch.Of(r, r.Records, grid.ID(r.User))
	if err == nil {
		r.staff, err = r.log.Of(r, grid.ID(r.User))
	}
	return err
}

// mark records the outcomes in the touches.
func (r *playerRestore) mark() error {
	if r.request.Preview {
		return nil
	}
	return touch.MarkRestored(r, r.Records, r.touches, r.outcomes, r.backup(),
		time.Now().UnixMicro())
}
