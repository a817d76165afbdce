package access

import (
	"cmp"
	"encoding/json"
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/core/staff"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

// collection is a set of stored JSON documents of type T. Its value is the prefix of their keys,
// and also names them in error messages.
type collection[T any] string

const (
	members  collection[member]      = "staff account"
	keys     collection[storedKey]   = "key"
	policies collection[StaffPolicy] = "policy" // has one document, with an empty name
)

func (s collection[T]) key(name string) string { return string(s) + "/" + name }

// get returns a document and its stored text. If it is missing, both are zero.
func (s collection[T]) get(c *route.Call, name string) (doc T, text string, err error) {
	if c.NotReady != nil {
		return doc, "", c.NotReady
	}
	if utf8.ValidString(name) {
		text, err = staff.Get(c, c.Calls, s.key(name))
	}
	if text != "" && err == nil {
		err = json.Unmarshal([]byte(text), &doc)
	}
	return doc, text, err
}

func (s collection[T]) list(c *route.Call, p *route.Page) (all []T, cursor string, err error) {
	if c.NotReady != nil {
		return nil, "", c.NotReady
	}
	stored, err := staff.List(c, c.Calls, s.key(""), p.Cursor, p.Limit+1)
	if len(stored) > p.Limit {
		stored, cursor = stored[:p.Limit], strings.TrimPrefix(stored[p.Limit].Key, s.key(""))
	}
	all = make([]T, len(stored))
	for i, d := range stored {
		err = cmp.Or(err, json.Unmarshal([]byte(d.Value), &all[i]))
	}
	return all, cursor, err
}

// put reads a document, lets change modify it, and stores it. It starts again if another request
// has written the document meanwhile. If change returns errDelete, the document is deleted.
func (s collection[T]) put(c *route.Call, name string, change func(_ *T, found bool) error) error {
	for {
		doc, old, err := s.get(c, name)
		if err != nil {
			return err
		}
		var text []byte
		if err = change(&doc, old != ""); err == nil {
			text, err = json.Marshal(doc)
		}
		if err != nil && !errors.Is(err, errDelete) {
			return err
		}
		d := staff.Document{Key: s.key(name), Value: string(text)}
		if m, ok := any(doc).(member); ok && !m.Expires.IsZero() {
			d.Expires = m.Expires.UnixMicro()
		}
		err = staff.Swap(c, c.Calls, old, d)
		if fault.CodeOf(err) != fault.Aborted || fault.Of(err).Unknown || c.Err() != nil {
			return err
		}
	}
}

var errDelete = errors.New("delete the document")

func (s collection[T]) create(c *route.Call, name string, doc T) error {
	if err := checkName(name); err != nil {
		return err
	}
	return s.put(c, name, func(stored *T, found bool) error {
		if found {
			return fault.New(fault.AlreadyExists, "the %s %q already exists", s, name)
		}
		*stored = doc
		return nil
	})
}

// update is like put, for a document that must exist.
func (s collection[T]) update(c *route.Call, name string, change func(*T) error) error {
	return s.put(c, name, func(doc *T, found bool) error {
		if !found {
			return fault.New(fault.NotFound, "the %s %.128q does not exist", s, name)
		}
		return change(doc)
	})
}

// NameRequest names a staff account or a key.
type NameRequest struct {
	Name string `json:"name" audit:"target"`
}

func (s collection[T]) remove(c *route.Call, q *NameRequest) (route.Empty, error) {
	return route.Empty{}, s.update(c, q.Name, func(*T) error { return errDelete })
}
