package index

import (
	"container/heap"

	"github.com/thronggrid/throng/grid/internal/query"
)

// This file finds the newest objects among results that tie on all sort keys.

// byUpdate returns a walk that reads all objects, newest first, to find the results whose sort
// values equal keys.
func (s *search) byUpdate(keys []query.Value) walk {
	return func(yield func(*entry) bool) {
		all := s.everything[0]
		if s.resumesIn(keys) {
			last := posting{of: s.after.entry, section: updatedField}
			all.to = s.root.rank(func(p posting) bool { return p.compare(last) < 0 })
		}
		s.root.each(all, true, func(p posting) bool {
			return !s.beyondPage(hit{p.of, keys}) && yield(p.of)
		})
	}
}

// newestFirst returns a walk that reads only the candidates, to find the newest results whose sort
// values equal keys. It always continues with the subtree that has the newest object.
func (s *search) newestFirst(keys []query.Value, candidates spans) walk {
	return func(yield func(*entry) bool) {
		var queue subtrees
		resumes := s.resumesIn(keys)
		add := func(n *node, part span) {
			if part.size() > 0 && (!resumes || byAge(n.oldest, s.after.entry) < 0) {
				heap.Push(&queue, subtree{n, part})
			}
		}
		for _, part := range candidates {
			add(s.root, part)
		}
		visit := func(p posting) bool { return yield(p.of) }
		for len(queue) > 0 && !s.beyondPage(hit{queue[0].newest, keys}) {
			n, start := heap.Pop(&queue).(subtree), 0
			for _, c := range n.children {
				add(c, n.part.within(start, c.count))
				start += c.count
			}
			if !yield(nil) || len(n.children) == 0 && !n.each(n.part, true, visit) {
				return
			}
		}
	}
}

// subtree is a tree node and the range of its postings that remains to be read.
type subtree struct {
	*node
	part span
}

// subtrees is a heap.Interface whose first element has the newest object.
type subtrees []subtree

func (q subtrees) Len() int           { return len(q) }
func (q subtrees) Less(i, j int) bool { return byAge(q[i].newest, q[j].newest) > 0 }
func (q subtrees) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }
func (q *subtrees) Push(x any)        { *q = append(*q, x.(subtree)) }

func (q *subtrees) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}
