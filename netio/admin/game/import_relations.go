package game

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/tombstone"
	"github.com/thronggrid/throng/netio/admin/game/export"
	"github.com/thronggrid/throng/netio/admin/route"
)

// relations restores the export's friends or groups, and the blocks or bans that it lacks. The
// function returns the resulting state, in the export's words, and a description of its change.
func (r *restorer) relations(
	kind, noun string, listed []exportedRelation,
	restore func(grid.ID, exportedRelation) (is, change string, _ error),
) error {
	others, err := tombstone.Others(r, r.Records, r.user, kind)
	for _, id := range others {
		listed = append(listed, exportedRelation{User: route.ID(id)})
	}
	seen := map[grid.ID]bool{{}: true, r.user: kind == tombstone.Friend}
	for _, x := range listed {
		id := grid.ID(cmp.Or(x.User, x.Group))
		if seen[id] || err != nil {
			continue
		}
		seen[id] = true
		what := strings.TrimSuffix(fmt.Sprintf("%s %v %q", noun, id, x.Name), ` ""`)
		is, change, refusal := restore(id, x)
		if refusal == nil && change != "" {
			r.changed("restore %s: %s", what, change)
		}
		switch {
		case refusal != nil || is == x.State || x.State == "":
		case slices.Contains([]string{"friend", "blocked", "member", "banned"}, x.State):
			refusal = r.outdated()
		default:
			refusal = invalid("ranks and open requests are never restored")
		}
		err = r.skip(fmt.Sprintf("%s (%s)", what, cmp.Or(x.State, "a block or ban")), refusal)
	}
	return err
}

func (r *restorer) friends() error {
	return r.relations(tombstone.Friend, "the relationship with", r.Friends,
		func(other grid.ID, x exportedRelation) (is, change string, _ error) {
			missing := accounts(r.Call).Check(r, other)
			if missing != nil && fault.CodeOf(missing) != fault.NotFound {
				return "", "", missing
			} else if x.Metadata != nil && !grid.IsObject(x.Metadata) {
				x.Metadata = nil
			}
			q := friend.Restoration{User: r.user, Other: other, Metadata: string(x.Metadata),
				Block: r.unknown && r.Recreated && x.State == "blocked", Deleted: missing != nil}
			var state friend.State
			err := r.update(func(tx record.Tx, now int64) (err error) {
				state, change, err = q.Apply(tx, now)
				return err
			})
			return export.FriendStates[state], change, cmp.Or(err, missing)
		})
}

func (r *restorer) groups() error {
	return r.relations(tombstone.Group, "the group", r.Groups,
		func(id grid.ID, x exportedRelation) (_, change string, _ error) {
			var unmarked, was, is group.State
			if r.unknown && r.Recreated && x.State == "banned" {
				unmarked = group.Banned
			}
			err := r.update(func(tx record.Tx, now int64) (err error) {
				was, is, err = group.Restore(tx, now, id, r.user, unmarked)
				return err
			})
			if is != was {
				change = export.Ranks[is]
			}
			return export.Ranks[is], change, err
		})
}
