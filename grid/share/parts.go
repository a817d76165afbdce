package share

import (
	"fmt"
	"maps"
	"slices"
)

// snapshot holds the parts of one tick, and who sees them.
type snapshot struct {
	values []byte
	parts  []part
	views  []view // the first one is empty
}

type part struct {
	name     string
	from, to int // in snapshot.values
	everyone bool
}

// A view is a list of parts: its parent's, and one more. Users who were given the same parts
// have the same view.
type view struct {
	parent, part int
	child        int // the view that last extended this one
	parts, bytes int // totals
}

// appendMembers appends the parts of a view, in the order in which they were given.
func (s *snapshot) appendMembers(all []member, at int) []member {
	start := len(all)
	for ; at != 0; at = s.views[at].parent {
		p := &s.parts[s.views[at].part]
		all = append(all, member{s.values[p.from-len(p.name) : p.from], s.values[p.from:p.to]})
	}
	slices.Reverse(all[start:])
	return all
}

// Parts collects what the players see in one tick. It keeps the first error.
type Parts struct {
	snapshot
	writer   Writer
	users    map[string]*user // by the text of their IDs
	audience []*user
	reading  bool
	bytesMax int
	names    map[string]bool // of this tick's earlier parts
}

type user struct {
	id           string
	sessions     int
	view, before int // in this tick's snapshot, and in the previous one
}

// partBytes is the memory that a part or view takes besides its value.
const partBytes = 48

// Limit charges this tick's parts to a script: their memory, and the instructions that comparing
// them is worth.
func (p *Parts) Limit(bytesMax int, spend func(steps int)) {
	p.bytesMax, p.writer.spend = min(p.bytesMax, bytesMax), spend
}

// All gives a part to all players. The function writes its value; null means no part.
func (p *Parts) All(name string, write func(*Writer)) error {
	p.audience = slices.AppendSeq(p.audience[:0], maps.Values(p.users))
	return p.add(part{name: valid(name), everyone: true}, write)
}

// To is like All, for the given user IDs. It ignores users who are not in the match.
func (p *Parts) To(users []string, name string, write func(*Writer)) error {
	p.audience = p.audience[:0]
	for _, id := range users {
		if u := p.users[id]; u != nil {
			p.audience = append(p.audience, u)
		}
	}
	return p.add(part{name: valid(name)}, write)
}

// Err returns the tick's first error, which a handler cannot undo by catching it.
func (p *Parts) Err() error {
	if p.reading { // a getter has thrown, or has given a part itself
		p.writer.Fail(" could not be read to its end")
	}
	return p.writer.err
}

// Warning describes the first value of any tick that could not be shared as it was, or is nil.
func (p *Parts) Warning() error { return p.writer.warning }

func (p *Parts) add(added part, write func(*Writer)) error {
	w := &p.writer
	if p.Err() == nil && (added.name == "" || len(added.name) > NameBytesMax) {
		w.err = fmt.Errorf("the name %.40q must have 1 to %d bytes", added.name, NameBytesMax)
	}
	if !w.OK() {
		return w.err
	}
	w.name, w.out = added.name, append(p.values, added.name...)
	added.from, w.end, p.reading = len(w.out), len(w.out)+PlayerBytesMax, true
	write(w)
	if added.to, p.reading = len(w.out), false; !w.OK() || w.out[added.from] == opNull {
		return w.err
	}
	p.values, p.parts = w.out, append(p.parts, added)
	work := added.to - added.from
	for _, u := range p.audience {
		work += p.give(u)
	}
	p.names[added.name] = true
	if len(p.values)+partBytes*(len(p.parts)+len(p.views)) > p.bytesMax {
		w.Fail(" makes the match's parts larger than %d bytes in total", p.bytesMax)
	}
	p.writer.spend(1 + work/16)
	return w.err
}

// give adds the latest part to a user's view, and returns the number of parts that it looked at.
func (p *Parts) give(u *user) (work int) {
	last := len(p.parts) - 1
	old, added := &p.views[u.view], &p.parts[last]
	if old.part == last { // the user is listed twice
		return 1
	} else if p.views[old.child].part == last {
		u.view = old.child
		return 1
	}
	for at, known := u.view, p.names[added.name]; known && at != 0; at = p.views[at].parent {
		if work++; p.parts[p.views[at].part].name == added.name {
			p.writer.Fail(" is given to the user %s twice", u.id)
		}
	}
	next := view{parent: u.view, part: last, parts: old.parts + 1,
		bytes: old.bytes + len(added.name) + added.to - added.from}
	if next.parts > PartsMax || next.bytes > PlayerBytesMax {
		p.writer.Fail(" gives the user %s %d parts of %d bytes: the limits are %d and %d",
			u.id, next.parts, next.bytes, PartsMax, PlayerBytesMax)
	}
	old.child, u.view = len(p.views), len(p.views)
	p.views = append(p.views, next)
	return work + 1
}
