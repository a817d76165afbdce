package conns

// waitList names a linked list of a table's connections. All connections on one list have the same
// timeout, so the first is both the oldest and the next to expire.
type waitList uint8

const (
	unlisted      waitList = iota
	idleList               // HTTP connections between requests
	receivingList          // HTTP connections with an incomplete request
	waitLists              // the number of waitList values
)

// links holds a table row's neighbours in a circular list. Each value is a row index plus one. Zero
// refers to the list head in table.lists.
type links struct{ previous, next uint32 }

func (t *table) linksAt(list waitList, at uint32) *links {
	if at == 0 {
		return &t.lists[list]
	}
	return &t.rows.At(at - 1).links
}

// move removes k from its list, if any, and appends it to another. It returns the previous list.
func (t *table) move(k *Conn, to waitList) (from waitList) {
	r := t.row(k)
	if from, r.list = r.list, to; from != unlisted {
		t.linksAt(from, r.previous).next = r.next
		t.linksAt(from, r.next).previous = r.previous
	}
	if to != unlisted {
		at := uint32(k.Number()) + 1
		r.links = links{previous: t.lists[to].previous}
		t.linksAt(to, r.previous).next = at
		t.lists[to].previous = at
	}
	return from
}

// first returns the oldest connection on a list, or nil if the list is empty.
func (t *table) first(list waitList) *Conn {
	if at := t.lists[list].next; at != 0 {
		return t.rows.At(at - 1).conn
	}
	return nil
}
