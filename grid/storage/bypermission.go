package storage

import (
	"bytes"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// permissionCursor is the cursor prefix for object listings that are ordered by read permission. No
// database index has that order, so such a listing scans the owner's collection once per
// permission. The prefix is followed by one byte and the scan position. That byte holds the current
// permission's number in its low two bits, and permissionList.unseen above them. A cursor without
// the prefix continues a listing ordered by key.
const permissionCursor = "by read:"

const (
	permissions  = 3  // number of distinct read permissions; see Access.Number
	passScansMax = 16 // maximum database pages that one request scans per permission
)

// permissionList builds one page of storage objects, ordered by read permission.
type permissionList struct {
	*ListRequest
	reply ListReply
	size  int // total bytes of the object values in the reply
	// unseen has a bit for each read permission that this listing has not yet found on any object.
	// Once the whole collection has been scanned, the scans for these permissions are skipped.
	unseen byte
}

// listByPermission lists one owner's objects by read permission and then by key, as Nakama does. No
// database index has that order, so a short page could require reading all of a large collection.
// If the first page needs more than passScansMax scans, the listing falls back to ordering by key.
func listByPermission(r record.Reader, c *grid.Caller, q *ListRequest) (ListReply, error) {
	l := permissionList{ListRequest: q, unseen: 1<<permissions - 1}
	from, permission := []byte(nil), byte(0)
	if rest, is := bytes.CutPrefix(q.Cursor, []byte(permissionCursor)); is {
		if len(rest) < 2 || rest[0]&3 >= permissions || rest[0]>>2 > l.unseen {
			return ListReply{}, errCursor
		}
		permission, l.unseen, from = rest[0]&3, rest[0]>>2, rest[1:]
	} else if len(q.Cursor) > 0 {
		return listOwn(r, c, q)
	}
	record.Preload(r, record.Read{Table: Objects, Range: l.rows(from)}) // each pass may use it
	scanned := false
	for ; permission < permissions && l.reply.Next == nil; permission, from = permission+1, nil {
		absent := scanned && l.unseen&(1<<permission) != 0
		if absent || !mayRead(c, q.Owner, AccessOf(int64(permission))) {
			continue
		}
		scanned = true
		exhausted, err := l.scan(r, permission, from)
		if err != nil {
			return ListReply{}, err
		}
		if exhausted && len(q.Cursor) == 0 {
			return listOwn(r, c, q)
		}
	}
	if l.reply.Next != nil {
		l.reply.Next[len(permissionCursor)] |= l.unseen << 2
	}
	return l.reply, nil
}

// rows returns the range of a pass's first scan.
func (l *permissionList) rows(after []byte) record.Range {
	return record.Range{Limit: l.Limit + 1, After: after, Prefix: l.ownerPrefix()}
}

// scan adds the objects with the given read permission to the reply. If it stops before the last
// such object, it sets the reply's cursor. It returns true if it stopped because it had scanned
// passScansMax database pages.
func (l *permissionList) scan(
	r record.Reader, permission byte, from []byte,
) (exhausted bool, err error) {
	in := l.rows(from)
	for range passScansMax {
		page, err := r.Scan(Objects, in)
		if err != nil {
			return false, err
		}
		for _, row := range page.Rows {
			s, err := parseStored(row)
			if err != nil {
				return false, err
			}
			l.unseen &^= 1 << s.read.Number()
			if byte(s.read.Number()) == permission && !l.add(&s, row.Key) {
				return false, nil
			}
		}
		if page.Next == nil {
			return false, nil
		}
		in.After, in.Limit = page.Next, record.RowsMax
	}
	l.endAt(permission, in.After)
	return true, nil
}

// add adds an object to the page. If the page is full, it sets the reply's cursor instead and
// returns false.
func (l *permissionList) add(s *stored, key []record.Value) bool {
	all := l.reply.Objects
	if l.size += len(s.value); len(all) == l.Limit || l.size > PageBytesMax && len(all) > 0 {
		l.endAt(byte(all[len(all)-1].Read.Number()), after(all))
		return false
	}
	l.reply.Objects = append(all, s.object(key))
	return true
}

func (l *permissionList) endAt(permission byte, position []byte) {
	l.reply.Next = append(append([]byte(permissionCursor), permission), position...)
}
