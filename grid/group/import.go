package group

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/nakama/oldcursor"
	"github.com/thronggrid/throng/grid/record"
)

// ImportedRows returns the rows of Groups and Names for an imported group, which has the given
// numbers of join requests and bans.
func ImportedRows(g Group, requests, banned int) (groupRow, nameRow *record.Row) {
	s := stored{g, requests, banned, g.Most > MembersMax}
	return s.row(), (&takenName{g.Name, g.ID}).row()
}

// ImportedMemberRow returns the row of Members for an imported member, join request or ban.
func ImportedMemberRow(group grid.ID, s Standing) *record.Row {
	return (&membership{s, group}).row()
}

// Exported decodes a row of Groups.
func Exported(row *record.Row) (Group, error) {
	s, err := parseStored(row)
	return s.Group, err
}

// ExportedMember decodes a row of Members.
func ExportedMember(row *record.Row) (group grid.ID, _ Standing) {
	m := membershipOf(row)
	return m.group, m.Standing
}

// positionOf converts a cursor that Nakama issued to the position after which the search continues.
// Where Nakama's order differs from ours, the search repeats groups instead of missing any.
func (r *ListRequest) positionOf(old oldcursor.Cursor) []byte {
	switch {
	case r.Name != "":
		return record.AppendTuple(nil,
			record.Bytes(fold(old.Text("Name"))), record.UUID(old.ID("ID")))
	case r.Members != 0: // continue with the first group of the same size
		larger := record.Uint(uint64(uint32(old.Int("EdgeCount"))) + 1)
		return record.AppendTuple(nil,
			append(r.rows(nil).Prefix, larger, record.UUID(grid.ID{}))...)
	}
	return nil
}
