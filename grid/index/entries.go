package index

import "github.com/thronggrid/throng/grid/storage"

// entries holds the objects in one storage index. Only the goroutine that updates the index uses
// it; queries read snapshots of its tree.
type entries struct {
	tree
	byID  map[entryID]*entry
	bytes int
}

func newEntries() *entries {
	return &entries{root: new(node), byID: make(map[entryID]*entry)}
}

// put adds an object to the index. If the index is then over its limits, put evicts the oldest
// objects and returns false.
func (s *entries) put(e *entry, most int) (room bool) {
	s.remove(e.id())
	s.byID[entryID{e.Owner, e.Key}], s.bytes = e, s.bytes+e.bytes
	e.eachPosting(s.insert)
	for room = true; len(s.byID) > most || s.bytes > BytesMax; room = false {
		s.remove(s.root.oldest.id())
	}
	return room
}

func (s *entries) remove(id storage.ObjectID) {
	key := entryID{id.Owner, id.Key}
	if e := s.byID[key]; e != nil {
		delete(s.byID, key)
		s.bytes -= e.bytes
		e.eachPosting(s.delete)
	}
}
