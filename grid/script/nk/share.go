package nk

import "github.com/thronggrid/throng/grid/share"

// Sharing implements the object that a match's share callback receives.
type Sharing struct {
	Parts *share.Parts               // set while the callback runs
	Write func(*share.Writer, Value) // the language's reader

	values []Value
	users  []string
}

// Functions returns the object's functions.
func (s *Sharing) Functions() []Function {
	return []Function{{"all", Nothing, s.all}, {"to", Nothing, s.to}}
}

func (s *Sharing) parts(c Call) *share.Parts {
	if s.Parts == nil {
		c.RaiseError("parts can be shared only inside the share callback")
	}
	return s.Parts
}

func (s *Sharing) all(c Call) {
	name, v := c.CheckKind(1, KindString).Text(), c.Arg(2)
	c.expect(!c.has(3), 3, "share.all takes no recipients: use share.to")
	if err := s.parts(c).All(name, func(w *share.Writer) { s.Write(w, v) }); err != nil {
		c.RaiseError("%v", err)
	}
}

func (s *Sharing) to(c Call) {
	const want = "expects a list of user ids"
	name, v := c.CheckKind(2, KindString).Text(), c.Arg(3)
	values := s.values[:0]
	s.values = nil // reading the list can run a getter, which might share too
	if list := c.Arg(1); list.Kind != KindNil {
		c.expect(list.Kind == KindTable && (list.IsArray() || !c.JavaScript), 1, want)
		values = list.Table.AppendValues(values)
	}
	s.users, s.values = s.users[:0], values
	for _, id := range values {
		c.expect(id.Kind == KindString, 1, want)
		s.users = append(s.users, id.Text())
	}
	c.Spend(len(values))
	if err := s.parts(c).To(s.users, name, func(w *share.Writer) { s.Write(w, v) }); err != nil {
		c.RaiseError("%v", err)
	}
}
