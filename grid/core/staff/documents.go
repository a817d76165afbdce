package staff

import (
	"strings"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// documents is the slot's state.
type documents struct {
	byKey btree.Map[string, Document]
	bytes int64
}

var commands = grid.Handlers[*documents]{kindSwap: grid.Action((*documents).swap)}

func (s *documents) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(s, unknownCommand, t, kind, body, out)
}

func (s *documents) swap(t *grid.Turn, c swapCommand) error {
	current, found := s.byKey.Get(c.Key)
	switch {
	case len(c.Key)+len(c.Value) > documentBytesMax:
		return fault.New(fault.InvalidArgument, "the staff account or key is too large")
	case current.Value != c.old:
		return fault.New(fault.Aborted, "the staff account or key changed meanwhile: retry")
	case !found:
		if s.deleteExpired(t.Stamp); s.byKey.Len() >= DocumentsMax {
			return fault.New(fault.ResourceExhausted,
				"there are %d staff accounts, login links and keys: remove some", DocumentsMax)
		}
	}
	s.set(c.Document)
	return nil
}

// set stores a document, or deletes it if its value is empty.
func (s *documents) set(d Document) {
	old, _ := s.byKey.Delete(d.Key)
	s.bytes += int64(len(d.Value) - len(old.Value))
	if d.Value != "" {
		s.byKey.Set(d.Key, d)
	}
}

func (s *documents) deleteExpired(now int64) {
	for _, d := range s.byKey.Values() {
		if d.Expires != 0 && d.Expires < now {
			s.set(Document{Key: d.Key})
		}
	}
}

func (s *documents) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	if kind != kindList {
		return out, grid.NoCommand("staff accounts have no query", kind)
	}
	q, err := decodeListQuery(new(pack.NewCursor(body)))
	if err != nil {
		return out, fault.Of(err)
	}
	var found []byte
	count := 0
	s.byKey.Ascend(q.from, func(key string, d Document) bool {
		if count == q.limit || !strings.HasPrefix(key, q.prefix) {
			return false
		}
		found, count = d.append(found), count+1
		return true
	})
	return append(pack.AppendArray(out, count), found...), nil
}

func (s *documents) Clone() *documents { return &documents{*s.byKey.Copy(), s.bytes} }

func (s *documents) Sizes() (all, _ grid.Size) {
	return grid.Size{Count: int64(s.byKey.Len()), Bytes: s.bytes}, grid.Size{}
}

// Encode writes a snapshot: [count], then each document.
func (s *documents) Encode(e *pack.Encoder) {
	e.End(pack.AppendUint(pack.AppendArray(e.Begin(), 1), uint64(s.byKey.Len())))
	s.byKey.Scan(func(_ string, d Document) bool {
		e.End(d.append(e.Begin()))
		return e.Err() == nil
	})
}

func decodeDocuments(d *pack.Decoder) (*documents, error) {
	s, in := &documents{}, d.Next()
	more := in.Fields(1)
	count := in.Uint()
	err := in.End(more)
	for ; count > 0 && err == nil; count-- {
		var one Document
		one, err = decodeDocument(d.Next())
		s.set(one)
	}
	return s, err
}
