package game

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/touch"
	"github.com/thronggrid/throng/netio/admin/route"
)

// RestoreRequest replaces some collections or Targets of up to route.PageMax players,
// each player's objects atomically. Like an import, it undoes no later decision about an account.
type RestoreRequest struct {
	Backup      time.Time     `json:"backup" audit:"detail"` // when it was taken
	Collections []string      `json:"collections" audit:"detail"`
	Players     []SavedPlayer `json:"players"`
	Preview     bool          `json:"preview,omitempty" audit:"detail"`
	// OverwritePurchases also restores the objects that a purchase has granted since the backup.
	OverwritePurchases bool `json:"overwrite_purchases,omitempty" audit:"detail"`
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
	return q.each(c, q.restore)
}

// each restores all players of the request, and audits those who have changed.
func (q *RestoreRequest) each(
	c *route.Call, restore func(*route.Call, *SavedPlayer) (RestoredPlayer, error),
) (out RestoredPlayers, _ error) {
	out.Players = make([]RestoredPlayer, len(q.Players))
	err := call.Each(len(q.Players), func(i int) (err error) {
		out.Players[i], err = restore(c, &q.Players[i])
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

// checkAccount returns why a player must be skipped, or "" if the backup has the same account.
// A player who has registered since the backup loses only targets, never whole collections.
func (q *RestoreRequest) checkAccount(c *route.Call, p *SavedPlayer) (string, error) {
	switch x, err := accounts(c).Get(c, grid.ID(p.User)); {
	case fault.CodeOf(err) == fault.NotFound:
		return accountDeleted, nil
	case err != nil:
		return "", err
	case p.Created.IsZero() && p.Targets != nil && x.CreatedMicros() >= q.Backup.UnixMicro():
	case p.Created.IsZero():
		return "the backup does not have the account", nil
	case x.CreatedMicros() != p.Created.UnixMicro():
		return "the account was created again, or the backup is another game's", nil
	}
	return "", nil
}

func (q *RestoreRequest) restore(c *route.Call, p *SavedPlayer) (done RestoredPlayer, err error) {
	done.User = p.User
	done.Skipped, err = q.checkAccount(c, p)
	if done.Skipped != "" || err != nil {
		return done, err
	}
	touches, err := touch.Of(c, c.Records, grid.ID(p.User))
	if err != nil {
		return done, err
	}
	plan := objectPlan{request: q, targets: map[TouchTarget]bool{},
		bought: grantedSince(touches, q.Backup)}
	if err := plan.make(c, p); err != nil {
		return done, err
	}
	if len(plan.objects) > 0 {
		done.Purchases, err = purchasesSince(c, grid.ID(p.User), q.Backup)
	}
	if err == nil && !q.Preview {
		_, err = backend.Client{Calls: c.Calls, Script: true}.Commit(c, &plan.batch)
	}
	if err != nil && isFinal(c, err) { // one player who is over a limit must not hold up the others
		return RestoredPlayer{User: p.User, Skipped: fault.Of(err).Message}, nil
	} else if err != nil {
		return done, err
	}
	done.Written = len(plan.batch.Writes)
	done.Deleted = len(plan.batch.Deletes)
	done.Objects = plan.objects
	return done, q.mark(c, touches, func(t *touch.Touch) bool {
		return plan.selects(targetOf(t)) && !plan.keeps(targetOf(t))
	})
}

// mark records the restore in the touches whose targets it has restored.
func (q *RestoreRequest) mark(
	c *route.Call, touches []touch.Touch, restored func(*touch.Touch) bool,
) error {
	if q.Preview {
		return nil
	}
	touches = slices.DeleteFunc(touches, func(t touch.Touch) bool { return !restored(&t) })
	return touch.MarkRestored(c, c.Records, touches, q.Backup.UnixMicro(), time.Now().UnixMicro())
}

// objectPlan holds the changes to one player's objects.
type objectPlan struct {
	request *RestoreRequest
	targets map[TouchTarget]bool
	bought  map[TouchTarget]bool
	batch   backend.Batch
	objects []RestoredObject
}

func (o *objectPlan) make(c *route.Call, p *SavedPlayer) error {
	names := slices.Clone(o.request.Collections)
	for _, t := range p.Targets {
		if t.Collection != "" {
			o.targets[t] = true
			names = append(names, t.Collection)
		}
	}
	slices.Sort(names)
	user := grid.ID(p.User)
	var whole backend.Batch
	for _, name := range slices.Compact(names) {
		var objects []storage.Object
		for _, s := range p.Objects {
			if s.Collection == name {
				objects = append(objects, storage.Object{Collection: name, Key: s.Key, Owner: user,
					Value: string(s.Value), Read: storage.Access(s.Read),
					Write: storage.Access(s.Write)})
			}
		}
		err := backend.Client{Calls: c.Calls, Script: true}.PlanObjects(c, &whole,
			storage.ListRequest{Owner: user, Collection: name}, objects,
			func(int, *storage.Object) {})
		if err != nil {
			return err
		}
	}
	for _, object := range whole.Writes {
		if o.add(object.ID(), "write") {
			o.batch.Writes = append(o.batch.Writes, object)
		}
	}
	for _, id := range whole.Deletes {
		if o.add(id, "delete") {
			o.batch.Deletes = append(o.batch.Deletes, id)
		}
	}
	return nil
}

// add lists an object that differs from the backup, and reports whether to restore it.
func (o *objectPlan) add(id storage.ObjectID, action string) bool {
	t := TouchTarget{Collection: id.Collection, Key: id.Key}
	if !o.selects(t) {
		return false
	}
	if o.keeps(t) {
		action = "keep"
	}
	o.objects = append(o.objects, RestoredObject{t.Collection, t.Key, action, o.bought[t]})
	return !o.keeps(t)
}

func (o *objectPlan) selects(t TouchTarget) bool {
	return o.targets[t] || slices.Contains(o.request.Collections, t.Collection)
}

func (o *objectPlan) keeps(t TouchTarget) bool {
	return o.bought[t] && !o.request.OverwritePurchases
}
