package conform

import "github.com/thronggrid/throng/grid/record"

// preload checks that Preload changes no result, and that invalid reads fail only when made.
func (s *suite) preload() {
	a := []*record.Row{item("a", 1, 3, "x"), item("a", 2, 2, "y"), item("a", 3, 1, "z")}
	b := item("b", 2, 9, "joined")
	s.put(s.items, append(a, b)...)
	in := record.Range{Index: "by_score", Limit: 2}
	join := record.Join{Table: s.items, Prefix: b.Key[:1], Columns: []int{1}}
	var page record.Page
	var rows []*record.Row
	s.view(func(r record.Reader) (err error) {
		record.Preload(r, record.Read{Table: s.items, Range: in, Joins: []record.Join{join}},
			record.Read{Table: s.items, Keys: [][]record.Value{a[0].Key}},
			record.Read{Table: s.items, Keys: [][]record.Value{{record.Int(1)}}})
		if page, err = r.Scan(s.items, in); err == nil {
			rows, err = r.GetMany(s.items, join.Key(nil, a[2]), b.Key, a[0].Key)
		}
		return err
	})
	s.want("the page", page.Rows, []*record.Row{a[2], a[1]})
	s.want("the rows", rows, []*record.Row{nil, b, a[0]})
	in.After = page.Next
	s.want("the next page", s.scan(s.items, in).Rows, []*record.Row{a[0], b})
}
