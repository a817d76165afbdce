package audit

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/staff"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Limits of one query to the slot. Search repeats the query as often as needed.
const (
	scanMax  = 4000
	foundMax = 100
)

// Query selects entries. Empty fields match every entry.
//
//codec:generate command order=Limit
type Query struct {
	Text   string // words that must all occur in the entry, in any letter case
	Actor  string
	Action string
	Result string
	From   string // the lowest id to return
	Before string // only lower ids are returned
	Limit  int    `codec:"uint=foundMax"`
}

// Search returns up to q.Limit entries, newest first. If next is not empty, passing it as q.Before
// continues the search.
func Search(ctx context.Context, calls grid.Calls, q Query) (all []Entry, next string, err error) {
	for limit := q.Limit; ; q.Limit = limit - len(all) {
		q.Before, err = query(ctx, calls, q, func(_ Class, e *Entry, _ int) {
			all = append(all, *e)
		})
		if err != nil {
			return nil, "", err
		}
		if q.Before == "" || len(all) >= limit {
			return all, q.Before, nil
		}
	}
}

// ChangesSince passes the entries of the class Changes from a time on to each, newest first. If the
// log may have evicted some of them, it returns the time of the oldest one that is left.
func ChangesSince(
	ctx context.Context, calls grid.Calls, since time.Time, each func(*Entry),
) (completeFrom time.Time, err error) {
	var oldest time.Time
	var used int64
	for q := (Query{From: NewID(since, ""), Limit: foundMax}); ; {
		q.Before, err = query(ctx, calls, q, func(class Class, e *Entry, size int) {
			if class == Changes {
				oldest = e.Time
				used += int64(size + entryOverhead)
				each(e)
			}
		})
		if err != nil || q.Before == "" {
			break
		}
	}
	// The oldest entries go first, so none of these is missing unless they fill the class alone.
	const evictionSlack = 64 << 10
	if used > classBytes[Changes]-evictionSlack {
		completeFrom = oldest
	}
	return completeFrom, err
}

// query sends one query to the slot, and passes each entry with its encoded size to each.
func query(
	ctx context.Context, calls grid.Calls, q Query, each func(Class, *Entry, int),
) (next string, _ error) {
	b, err := calls.Query(ctx, staff.Home(), kindSearch, appendQuery(nil, q))
	if err != nil {
		return "", err
	}
	in := pack.NewCursor(b)
	count := in.Fields(1)
	next = string(in.String())
	for range count {
		encoded := in.Raw()
		class, e, err := decodeEntry(encoded)
		if err != nil {
			return "", err
		}
		each(class, &e, len(encoded))
	}
	return next, in.Done()
}

func (l *log) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	if kind != kindSearch {
		return out, fault.New(fault.Unimplemented, "the audit log has no query %#04x", uint16(kind))
	}
	q, err := decodeQuery(new(pack.NewCursor(body)))
	if err != nil {
		return out, fault.Of(err)
	}
	found, next := l.search(&q)
	out = pack.AppendString(pack.AppendArray(out, 1+len(found)), next)
	return append(out, bytes.Join(found, nil)...), nil
}

func (l *log) search(q *Query) (found [][]byte, next string) {
	words, scanned, last := strings.Fields(strings.ToLower(q.Text)), 0, ""
	l.entries.Descend(cmp.Or(q.Before, "\xff"), func(id string, encoded []byte) bool {
		if id == q.Before || id < q.From {
			return id >= q.From
		}
		class, e, _ := decodeEntry(encoded)
		matches := (class != Lists || e.narrow(words)) && q.matches(&e, words)
		if scanned == scanMax || matches && len(found) == q.Limit {
			next = last
			return false
		}
		if scanned, last = scanned+1, id; matches {
			found = append(found, appendEntry(nil, class, &e))
		}
		return true
	})
	return found, next
}

// Matches reports whether an entry has the query's words, actor, action and result.
func (q *Query) Matches(e *Entry) bool {
	return q.matches(e, strings.Fields(strings.ToLower(q.Text)))
}

func (q *Query) matches(e *Entry, words []string) bool {
	if cmp.Or(q.Actor, e.Actor) != e.Actor || cmp.Or(q.Action, e.Action) != e.Action ||
		cmp.Or(q.Result, e.Result) != e.Result {
		return false
	}
	texts := e.Texts()
	for _, word := range words {
		if !slices.ContainsFunc(texts[:], func(text *string) bool {
			return strings.Contains(strings.ToLower(*text), word)
		}) {
			return false
		}
	}
	return true
}
