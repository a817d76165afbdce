package account

import (
	"cmp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
)

// kindSearch queries a slot with a slotSearch. The reply is a slotHits.
const kindSearch grid.Kind = 0x0599

// slotSearch asks one slot for a page of users whose case-folded name starts with a prefix.
//
//codec:generate command
type slotSearch struct {
	prefix string
	field  string
	limit  int    `codec:"size"`
	after  string `codec:"bytes"` // return only hits whose sort key is higher
	before string `codec:"bytes"` // if set, return only hits whose sort key is lower
}

// slotHits holds a slot's search results in order.
//
//codec:generate reply
type slotHits struct{ hits []searchHit }

type searchHit struct {
	// position is the sort key: the folded name, a zero byte and the user id. The name's entry in
	// the nameIndex is a prefix of it.
	position string `codec:"bytes"`
	result   SearchResult
}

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
		if name = foldName(name); name != "" && q.covers(i) && strings.HasPrefix(name, q.prefix) {
			candidate := name + "\x00" + string(user[:])
			position = min(cmp.Or(position, candidate), candidate)
		}
	}
	return position
}

// search answers a kindSearch query.
func (a *Accounts) search(q slotSearch) (slotHits, error) {
	afterEntry := q.after[:max(0, len(q.after)-len(nobody)+tagBytes)]
	start := max(nameEntry(q.prefix, nobody), afterEntry)
	var hits []searchHit
	for i := range a.byName {
		if !q.covers(i) {
			continue
		}
		for entry := range a.byName[i].from(start) {
			if !strings.HasPrefix(entry, q.prefix) || q.before != "" && entry >= q.before {
				break
			}
			for user, names := range a.tagged(entry[len(entry)-tagBytes:]) {
				if at := q.positionOf(user, names); at > q.after {
					hits = q.insert(hits, searchHit{at, SearchResult{user, names}})
				}
			}
		}
	}
	return slotHits{hits}, nil
}
