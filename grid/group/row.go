package group

import (
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// stored is a Group together with its private counts of join requests and bans.
type stored struct {
	Group
	requests, banned int
	uncapped         bool // the group was imported with a limit above MembersMax, and keeps it
}

// capacity returns how many members the group may have.
func (g *stored) capacity() int {
	if g.uncapped {
		return g.Most
	}
	return min(g.Most, MembersMax)
}

// load returns a group, nil if there is none.
func load(r record.Reader, id grid.ID) (*stored, error) {
	row, err := r.Get(Groups, record.UUID(id))
	if row == nil || err != nil {
		return nil, err
	}
	return groupOf(row)
}

// groupOf decodes a row of Groups.
func groupOf(row *record.Row) (*stored, error) {
	g := new(stored)
	g.ID = row.Key[0].UUID()
	g.Open, g.Language = row.Columns[1].Uint() == 1, row.Columns[2].Text()
	g.Members = int(row.Columns[3].Uint())
	if err := g.decodeDocument(row.Doc); err != nil {
		return nil, fmt.Errorf("decode group %v: %w", g.ID, err)
	}
	return g, nil
}

func openValue(open bool) record.Value {
	if open {
		return record.Uint(1)
	}
	return record.Uint(0)
}

// row encodes the group as a row of Groups.
func (g *stored) row() *record.Row {
	return &record.Row{Key: []record.Value{record.UUID(g.ID)}, Doc: g.document(nil),
		Columns: []record.Value{record.Bytes(fold(g.Name)), openValue(g.Open),
			record.String(g.Language), record.Uint(uint64(g.Members))}}
}

// nameRow returns the group's row of Names.
func (g *stored) nameRow() *record.Row {
	return &record.Row{
		Key: []record.Value{record.String(g.Name)}, Columns: []record.Value{record.UUID(g.ID)}}
}

// document encodes the group's unindexed fields for its table row, and appends them to b.
func (g *stored) document(b []byte) []byte {
	if g.uncapped {
		b = pack.AppendBool(pack.AppendString(pack.AppendMap(b, 8+texts), "uncapped"), true)
	} else {
		b = pack.AppendMap(b, 7+texts)
	}
	b = pack.AppendString(pack.AppendString(b, "name"), g.Name)
	b = pack.AppendBytes(pack.AppendString(b, "creator"), g.Creator[:])
	for i, text := range g.all() {
		b = pack.AppendString(pack.AppendString(b, textNames[i]), *text)
	}
	b = pack.AppendInt(pack.AppendString(b, "most"), int64(g.Most))
	b = pack.AppendInt(pack.AppendString(b, "requests"), int64(g.requests))
	b = pack.AppendInt(pack.AppendString(b, "banned"), int64(g.banned))
	b = pack.AppendInt(pack.AppendString(b, "created"), g.Created)
	return pack.AppendInt(pack.AppendString(b, "updated"), g.Updated)
}

// decodeDocument decodes the group's unindexed fields from its table row. It skips unknown fields,
// which a later version may add.
func (g *stored) decodeDocument(doc []byte) error {
	in, texts := pack.NewCursor(doc), g.all()
	for range in.Map() {
		name := string(in.String())
		if i := slices.Index(textNames[:], name); i >= 0 {
			*texts[i] = string(in.String())
			continue
		}
		switch name {
		case "name":
			g.Name = string(in.String())
		case "creator":
			copy(g.Creator[:], in.Bytes())
		case "most":
			g.Most = int(in.Int())
		case "requests":
			g.requests = int(in.Int())
		case "banned":
			g.banned = int(in.Int())
		case "uncapped":
			g.uncapped = in.Bool()
		case "created":
			g.Created = in.Int()
		case "updated":
			g.Updated = in.Int()
		default:
			in.Skip()
		}
	}
	return in.Done()
}

// membership is a user's state in a group. It has a row in the Members table unless the state is
// None.
type membership struct {
	Standing
	group grid.ID
}

func (s *membership) key() []record.Value {
	return []record.Value{record.UUID(s.group), record.UUID(s.User)}
}

func (s *membership) row() *record.Row {
	return &record.Row{Key: s.key(),
		Columns: []record.Value{stateValue(s.State), record.Int(s.Since)}}
}

// find loads a user's membership in a group. Its State is None if there is no row.
func find(r record.Reader, group, user grid.ID) (membership, error) {
	s := membership{Standing{User: user}, group}
	row, err := r.Get(Members, s.key()...)
	if row == nil || err != nil {
		return s, err
	}
	return membershipOf(row), nil
}

func membershipOf(row *record.Row) membership {
	return membership{group: row.Key[0].UUID(), Standing: Standing{User: row.Key[1].UUID(),
		State: State(row.Columns[0].Uint() + 1), Since: row.Columns[1].Int()}}
}
