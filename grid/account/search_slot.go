package account

import (
	"cmp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
)

// kindSearch queries a slot with a slotSearch. The reply is a slotHits.
const kindSearch grid.Kind = 0x0599

// slotSearch asks one slot for a page of users whose folded name starts with a prefix.
//
//codec:generate command
type slotSearch struct {
	prefix string
	field  string
	limit  int    `codec:"size"`
	after  string `codec:"bytes"`     // return only hits whose sort key is higher
	before string `codec:"bytes"`     // if set, return only hits whose sort key is lower
	inside bool   `codec:"omitempty"` // also find the prefix inside names
}

// slotHits holds a slot's search results in order.
//
//codec:generate reply
type slotHits struct{ hits []searchHit }

type searchHit struct {
	// position is the sort key: the folded name, a zero byte and the user id. The name's entry in
	// the nameIndex is a prefix of it. A match inside a name has insideMark in front.
	position string `codec:"bytes"`
	result   SearchResult
}

// insideMark sorts after every name, because UTF-8 has no such byte.
const insideMark = "\xff"

// insert adds a hit to a sorted list of up to q.limit hits. Once the list is full, it sets q.before
// to the last hit's sort key, so that the search skips users who cannot be on the page.
func (q *slotSearch) insert(hits []searchHit, h searchHit) []searchHit {
	at, found := slices.BinarySearchFunc(hits, h.position,
		func(h searchHit, position string) int { return strings.Compare(h.position, position) })
	if found || at >= q.limit {
		return hits
	}
	if hits = slices.Insert(hits[:min(len(hits), q.limit-1)], at, h); len(hits) == q.limit {
		q.before = hits[q.limit-1].position
	}
	return hits
}

// covers reports whether the search applies to usernames (index 0) or display names (index 1).
func (q *slotSearch) covers(index int) bool {
	return q.field == ByName || q.field == [...]string{ByUsername, ByDisplayName}[index]
}

// positionOf returns the user's sort key, or "" if no name matches. If both names match, the one
// that sorts first counts, so that the user appears on only one page.
func (q *slotSearch) positionOf(user grid.ID, names grid.Names) (position string) {
	for i, name := range indexedNames(names) {
		name = Fold(name)
		at := strings.Index(name, q.prefix)
		if name == "" || !q.covers(i) || at < 0 || at > 0 && !q.inside {
			continue
		}
		candidate := insideMark[:min(at, 1)] + name + "\x00" + string(user[:])
		position = min(cmp.Or(position, candidate), candidate)
	}
	return position
}

// search answers a kindSearch query.
func (a *Accounts) search(q slotSearch) (slotHits, error) {
	var hits []searchHit
	q.prefix = Fold(q.prefix)
	after, resumesInside := strings.CutPrefix(q.after, insideMark)
	afterEntry := after[:max(0, len(after)-len(nobody)+tagBytes)]
	for i := range a.byName {
		if q.covers(i) && !resumesInside {
			hits = a.scan(&q, hits, &a.byName[i], "", max(nameEntry(q.prefix, nobody), afterEntry))
		}
	}
	if !resumesInside {
		afterEntry = ""
	}
	for i := range a.byName {
		if q.covers(i) && q.inside && q.prefix != "" && (q.before == "" || q.before > insideMark) {
			start := max(nameEntry("", nobody), afterEntry)
			hits = a.scan(&q, hits, &a.byName[i], insideMark, start)
		}
	}
	return slotHits{hits}, nil
}

// scan adds the matches in an index to hits, from the given entry on. The mark is insideMark to
// match inside names, and empty to match their beginnings.
func (a *Accounts) scan(
	q *slotSearch, hits []searchHit, x *nameIndex, mark, start string,
) []searchHit {
	part := ""
	if mark != "" {
		part = q.prefix
	}
	for entry := range x.from(start, part) {
		name, tag := entry[:len(entry)-tagBytes], entry[len(entry)-tagBytes:]
		if mark == "" && !strings.HasPrefix(name, q.prefix) ||
			q.before != "" && mark+entry >= q.before {
			break
		}
		if !strings.Contains(name, q.prefix) {
			continue
		}
		for user, names := range a.tagged(tag) {
			if at := q.positionOf(user, names); at > q.after {
				hits = q.insert(hits, searchHit{at, SearchResult{user, names}})
			}
		}
	}
	return hits
}
