package storage

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// A backend's listing of a whole collection has two phases: first the public objects, then the
// non-public ones. A cursor's first byte identifies the phase.
const (
	amongPublic = 'p'
	amongAll    = 'a'
	amongLater  = 'l' // see listLater
)

// listAll lists a collection's public objects and then its non-public objects. For the non-public
// ones, each request scans up to listedRows rows and may return an empty page.
func listAll(r record.Reader, c *grid.Caller, q ListRequest) (reply ListReply, err error) {
	among := byte(amongPublic)
	if len(q.Cursor) > 0 {
		among, q.Cursor = q.Cursor[0], q.Cursor[1:]
	}
	switch among {
	case amongPublic:
		if reply, err = listPublic(r, c, &q); reply.Next == nil {
			among = amongAll
		}
	case amongAll:
		if reply, err = listHidden(r, &q); reply.Next == nil {
			return reply, err
		}
	case amongLater:
		return listLater(r, c, q)
	default:
		return reply, errCursor
	}
	reply.Next = append([]byte{among}, reply.Next...)
	return reply, err
}

func listHidden(r record.Reader, q *ListRequest) (reply ListReply, err error) {
	in, size := record.Range{Limit: record.RowsMax}, 0
	if len(q.Cursor) > 0 {
		in.After = q.Cursor
	}
	for range listedRows / record.RowsMax {
		page, err := r.Scan(Objects, in)
		if err != nil {
			return reply, err
		}
		for _, row := range page.Rows {
			if row.Key[1].Text() != q.Collection {
				continue
			}
			s, err := parseStored(row)
			if err != nil {
				return reply, err
			}
			if s.read == ByAll {
				continue
			}
			size += len(s.value)
			if len(reply.Objects) == q.Limit || size > PageBytesMax && len(reply.Objects) > 0 {
				reply.Next = after(reply.Objects)
				return reply, nil
			}
			reply.Objects = append(reply.Objects, s.object(row.Key))
		}
		if in.After = page.Next; page.Next == nil || len(reply.Objects) == q.Limit {
			break
		}
	}
	reply.Next = in.After
	return reply, nil
}
