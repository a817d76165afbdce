package deletions

import (
	"encoding/binary"
	"fmt"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/event/relay"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	// A row consists of one receiver, the time and the user id.
	timeAt   = 1
	userAt   = 9
	rowBytes = 25
	// rowMemoryBytes is the approximate memory use of a row.
	rowMemoryBytes = 64
)

// state is the queue in its slot. It is not a grid.RewoundState: its times identify events that may
// already have been sent, and nothing depends on their order.
type state struct{ rows btree.Set[string] }

func (d deletion) row(to event.Receivers) string {
	row := binary.BigEndian.AppendUint64([]byte{byte(to)}, uint64(d.stamp))
	return string(append(row, d.user[:]...))
}

func deletionOf(row string) deletion {
	b := []byte(row)
	return deletion{int64(binary.BigEndian.Uint64(b[timeAt:])), grid.ID(b[userAt:])}
}

var (
	commands = grid.Handlers[*state]{
		kindAdd:    grid.Action((*state).add),
		kindRemove: grid.Action((*state).remove)}
	queries = grid.Handlers[*state]{kindList: grid.Query((*state).list)}
)

func (s *state) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(s, unknownCommand, t, kind, body, out)
}

func (s *state) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	return queries.Run(s, "the queue of deletions has no query", nil, kind, body, out)
}

func (s *state) add(_ *grid.Turn, m message) error {
	for to := range m.to.All() {
		for _, d := range m.deletions {
			s.rows.Insert(d.row(to))
		}
	}
	return nil
}

func (s *state) remove(_ *grid.Turn, m message) error {
	for _, d := range m.deletions {
		s.rows.Delete(d.row(m.to))
	}
	return nil
}

func (s *state) list(m message) (page, error) {
	var after deletion
	if len(m.deletions) > 0 {
		after = m.deletions[0]
	}
	var reply page
	s.rows.Ascend(after.row(m.to)+"\x00", func(row string) bool {
		if row[0] != byte(m.to) {
			return false
		}
		reply.deletions = append(reply.deletions, deletionOf(row))
		return len(reply.deletions) < relay.PageMax
	})
	return reply, nil
}

func (s *state) Clone() *state { return &state{*s.rows.Copy()} }

func (s *state) Sizes() (size, _ grid.Size) {
	count := int64(s.rows.Len())
	return grid.Size{Count: count, Bytes: count * rowMemoryBytes}, grid.Size{}
}

// Encode writes a snapshot: the number of rows, and then each row.
func (s *state) Encode(e *pack.Encoder) {
	e.End(pack.AppendUint(e.Begin(), uint64(s.rows.Len())))
	s.rows.Scan(func(row string) bool {
		e.End(pack.AppendBytes(e.Begin(), []byte(row)))
		return e.Err() == nil
	})
}

func decode(d *pack.Decoder) (*state, error) {
	head := d.Next()
	count := head.Uint()
	if err := head.Err(); err != nil {
		return nil, fmt.Errorf("decode deletions: %w", err)
	}
	s, last := new(state), ""
	for range count {
		in := d.Next()
		row := string(in.Bytes())
		if err := in.Err(); err != nil {
			return nil, fmt.Errorf("decode deletions: %w", err)
		}
		if len(row) != rowBytes || row <= last {
			return nil, fmt.Errorf("decode deletions: row %q is invalid or out of order", row)
		}
		s.rows.Load(row)
		last = row
	}
	return s, nil
}
