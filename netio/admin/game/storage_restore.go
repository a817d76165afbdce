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
	"github.com/thronggrid/throng/netio/admin/route"
)

// RestoreRequest replaces some collections of up to route.PageMax players, each player's
// atomically. Like an import, it undoes no later decision about an account.
type RestoreRequest struct {
	Backup      time.Time     `json:"backup" audit:"detail"` // when it was taken
	Collections []string      `json:"collections" audit:"detail"`
	Players     []SavedPlayer `json:"players"`
	Preview     bool          `json:"preview,omitempty" audit:"detail"`
}

// SavedPlayer is what a backup has of a player.
type SavedPlayer struct {
	User    route.ID      `json:"user_id"`
	Created time.Time     `json:"created,omitzero"` // missing if the backup lacks the account
	Objects []SavedObject `json:"objects,omitempty"`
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
	User    route.ID `json:"user_id"`
	Written int      `json:"written"`
	Deleted int      `json:"deleted"`
	Skipped string   `json:"skipped,omitempty"` // why the player was left as is
}

func restoreObjects(c *route.Call, q *RestoreRequest) (out RestoredPlayers, _ error) {
	if err := cmp.Or(c.Require(route.StorageRead), checkBatch(len(q.Players))); err != nil {
		return out, err
	} else if len(q.Collections) == 0 || slices.Contains(q.Collections, "") {
		return out, invalid("name the collections to restore")
	}
	out.Players = make([]RestoredPlayer, len(q.Players))
	err := call.Each(len(q.Players), func(i int) (err error) {
		out.Players[i], err = q.restore(c, &q.Players[i])
		return err
	})
	changed := 0
	for _, p := range out.Players {
		if p.Written+p.Deleted > 0 && !q.Preview {
			c.Concerns(grid.ID(p.User))
			changed++
		}
	}
	c.Detail("players", changed)
	c.Unchanged(changed == 0)
	return out, err
}

func (q *RestoreRequest) restore(c *route.Call, p *SavedPlayer) (RestoredPlayer, error) {
	user, server, done := grid.ID(p.User), backend.Client{Calls: c.Calls, Script: true},
		RestoredPlayer{User: p.User}
	switch x, err := accounts(c).Get(c, user); {
	case fault.CodeOf(err) == fault.NotFound:
		done.Skipped = "the account was deleted"
	case err != nil:
		return done, err
	case p.Created.IsZero():
		done.Skipped = "the backup does not have the account"
	case x.CreatedMicros() != p.Created.UnixMicro():
		done.Skipped = "the account was created again, or the backup is another game's"
	}
	if done.Skipped != "" {
		return done, nil
	}
	var b backend.Batch
	for _, name := range slices.Compact(slices.Sorted(slices.Values(q.Collections))) {
		var objects []storage.Object
		for _, o := range p.Objects {
			if o.Collection == name {
				objects = append(objects, storage.Object{Collection: name, Key: o.Key, Owner: user,
					Value: string(o.Value), Read: storage.Access(o.Read),
					Write: storage.Access(o.Write)})
			}
		}
		err := server.PlanObjects(c, &b, storage.ListRequest{Owner: user, Collection: name},
			objects,
			func(int, *storage.Object) {})
		if err != nil {
			return done, err
		}
	}
	if !q.Preview {
		// One player who is over a limit must not hold up the others.
		_, err := server.Commit(c, &b)
		if err != nil && !isFinal(c, err) {
			return done, err
		} else if err != nil {
			done.Skipped, b = fault.Of(err).Message, backend.Batch{}
		}
	}
	done.Written, done.Deleted = len(b.Writes), len(b.Deletes)
	return done, nil
}
