package importer

import (
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/group"
)

var (
	groupRows     = bulk.Rows(group.Groups)
	groupNameRows = bulk.Rows(group.Names)
	memberRows    = bulk.Rows(group.Members)
)

var (
	groupsTable = Table{Name: "groups", Read: readGroups,
		Sets: []*bulk.Set{groupNameRows, groupRows}}
	membersTable = Table{Name: "group_edge", Read: readMembers, Sets: []*bulk.Set{memberRows}}
)

// sourceGroup is a row of Nakama's groups table. Members, requests and banned are counted from the
// group_edge table.
type sourceGroup struct {
	group.Group
	metadata                    JSON
	disabled                    Time
	edgeCount, requests, banned int
}

func readGroups(r *Reader) error {
	var g sourceGroup
	return r.Each(`select id, creator_id, name, description, lang_tag, avatar_url, metadata,
		state = 0, max_count, create_time, update_time, disable_time, edge_count,
		coalesce(members, 0), coalesce(requests, 0), coalesce(banned, 0)
		from groups left join (
		select source_id, count(*) filter (where state between 0 and 2) as members,
		count(*) filter (where state = 3) as requests, count(*) filter (where state = 4) as banned
		from group_edge where destination_id in (select id from users) group by source_id
		) e on source_id = id`,
		[]any{&g.ID, &g.Creator, &g.Name, (*Text)(&g.Description), &g.Language,
			(*Text)(&g.AvatarURL), &g.metadata, &g.Open, &g.Most, (*Time)(&g.Created),
			(*Time)(&g.Updated), &g.disabled, &g.edgeCount, &g.Members, &g.requests, &g.banned},
		func() error {
			g.put(r)
			return nil
		})
}

func (g *sourceGroup) put(r *Reader) {
	label := "group " + g.ID.String()
	if g.disabled != 0 {
		r.Note(label, "a disabled group, which Nakama hides, is left out with its members",
			"to import it, set its disable_time to 1970-01-01")
		return
	}
	if g.Members != g.edgeCount {
		r.Note(fmt.Sprintf("%s (%d, not %d)", label, g.Members, g.edgeCount),
			"the group's edge_count differs from its number of members", "the count is corrected")
	}
	if g.requests > group.RequestsMax || g.banned > group.BannedMax {
		r.Note(label, fmt.Sprintf("the group has more than %d join requests or %d bans",
			group.RequestsMax, group.BannedMax), "all are imported, but their number cannot grow")
	}
	noteLargeJSON(r, g.ID, g.metadata, grid.MetadataBytesDefault)
	g.Metadata = string(g.metadata)
	groupRow, nameRow := group.ImportedRows(g.Group, g.requests, g.banned)
	r.PutRow(groupRows, groupRow)
	r.PutRow(groupNameRows, nameRow)
}

// readMembers imports the edges from groups to users. Nakama also stores each edge in the other
// direction, except for bans.
func readMembers(r *Reader) error {
	var id grid.ID
	var s group.Standing
	var state, position, previous int64
	var disabled Time
	var userExists bool
	err := r.Each(`select g.id, destination_id, e.state, position, g.disable_time, u.id is not null
		from group_edge e join groups g on g.id = source_id
		left join users u on u.id = destination_id order by position`,
		[]any{&id, &s.User, &state, &position, &disabled, &userExists}, func() (err error) {
			if position != previous { // convert nanoseconds to microseconds, keeping the order
				previous, s.Since = position, max(s.Since+1, position/1000)
			}
			switch s.State, err = group.StateOf(state); {
			case disabled != 0: // reported with the group
			case !userExists:
				r.Note(edgeLabel(id, s.User), "a group lists a deleted user", "the row is left out")
			case err != nil:
				r.Misfit(edgeLabel(id, s.User), "the membership state is unknown",
					"set it to a value from 0 to 4")
			default:
				r.PutRow(memberRows, group.ImportedMemberRow(id, s))
			}
			return nil
		})
	if err != nil {
		return err
	}
	return noteStrayEdges(r)
}

func edgeLabel(from, to grid.ID) string { return fmt.Sprintf("from %v to %v", from, to) }

// noteStrayEdges reports the edges that neither start at a group nor mirror an edge that does.
func noteStrayEdges(r *Reader) error {
	var from, to grid.ID
	return r.Each(`select source_id, destination_id from group_edge e
		where not exists (select 1 from groups where id = e.source_id)
		and not exists (select 1 from group_edge m join groups on id = m.source_id
		where m.source_id = e.destination_id and m.destination_id = e.source_id)`,
		[]any{&from, &to}, func() error {
			r.Note(edgeLabel(from, to), "the group is deleted or does not list the user",
				"the row is left out")
			return nil
		})
}
