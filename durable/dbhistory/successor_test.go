package dbhistory

import (
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid"
)

func markAt(choice, count int64) sql.Mark { return sql.Mark{Number: choice<<countBits + count} }

func copyAt(host string, choice, count int64) sql.Server {
	return sql.Server{ID: "on " + host, Host: host, Ours: true, LastUse: count,
		Marks: map[uint32]sql.Mark{1: markAt(choice, count)}}
}

// behind puts a server at one of the addresses of the host b.
func behind(s sql.Server, address string, all ...string) sql.Server {
	s.Host = "b"
	s.Address = address
	s.HostAddresses = all
	return s
}

func TestSuccessor(t *testing.T) {
	// The cluster has moved from a to b, and written 50 marks there.
	former, lagging, current := copyAt("a", 2, 900), copyAt("c", 4, 40), copyAt("d", 4, 50)
	favour := func(id string) func(*situation) {
		return func(s *situation) { s.reports[2] = Report{Favours: id} }
	}
	for _, c := range []struct {
		name     string
		servers  []sql.Server
		change   func(*situation)
		want     string
		obstacle Obstacle
	}{
		{"an outage", nil, nil, "", NoServer},
		{"an empty database", []sql.Server{{ID: "empty"}}, nil, "", Foreign},
		{"a clean failover", []sql.Server{former, lagging, current},
			func(s *situation) { s.silence = 0 }, "on d", None},
		{"the old primary is back before the move", []sql.Server{copyAt("b", 4, 51), current}, nil, "on d", None},
		{"the same, but the standby lags", []sql.Server{lagging, copyAt("b", 4, 50)}, nil, "on b", None},
		{"a mark that an earlier move has lost", []sql.Server{current},
			func(s *situation) { s.marks[3] = markAt(2, 999) }, "on d", None},
		{"another node's mark is missing", []sql.Server{current},
			func(s *situation) { s.marks[3] = markAt(4, 1) }, "on d", Minority},
		{"one node still reaches the server", []sql.Server{current},
			func(s *situation) { s.reports[3] = Report{Reaches: true} }, "", InUse},
		{"one node is silent", []sql.Server{current}, func(s *situation) { s.complete = false }, "on d", Unanswered},
		{"a hiccup", []sql.Server{lagging}, func(s *situation) { s.silence = lossDelay - 1 }, "", TooSoon},
		{"a copy from an hour ago", []sql.Server{lagging}, func(s *situation) {
			s.marks[1] = sql.Mark{Number: s.marks[1].Number, At: time.Hour.Microseconds()}
			s.silence = 10 * time.Minute
		}, "", TooSoon},
		{"one wrong URL", []sql.Server{lagging}, nil, "on c", Minority},
		{"a failover with a loss", []sql.Server{former, lagging}, favour("on c"), "on c", None},
		{"only the former primary", []sql.Server{former}, favour("on a"), "", Superseded},
		{"the former primary, by the operator's wish", []sql.Server{former}, func(s *situation) {
			s.home = home{}
			s.reports = nil
		}, "on a", None},
		{"an old backup, restored in place", []sql.Server{former, copyAt("b", 2, 5)}, favour("on b"), "on b", None},
		{"the former primary at another address of the name", []sql.Server{behind(former, "b2", "b1", "b2")},
			favour("on a"), "", Superseded},
		{"the same, once the chosen address is removed", []sql.Server{behind(former, "b2", "b2")},
			favour("on a"), "on a", None},
		{"an old backup, restored on a machine with two addresses",
			[]sql.Server{behind(former, "b2", "b1", "b2"), behind(former, "b1", "b1", "b2")}, func(s *situation) {
				s.reports = nil
			}, "on a", None},
	} {
		s := &situation{
			choice:   Choice{Number: 4, Active: true, Server: "gone", Host: "b", Moved: 3},
			home:     home{hosts: []string{"b"}, addresses: []string{"b1"}},
			servers:  c.servers,
			reports:  map[uint32]Report{2: {}, 3: {}},
			complete: true,
			marks:    map[uint32]sql.Mark{1: markAt(4, 50)},
			silence:  lossDelay,
		}
		if c.change != nil {
			c.change(s)
		}
		if got, obstacle := s.successor(); got.ID != c.want || obstacle != c.obstacle {
			t.Errorf("%s: got %q and obstacle %d, want %q and %d", c.name, got.ID, obstacle, c.want, c.obstacle)
		}
	}
}

func TestAddLoss(t *testing.T) {
	repaired := Loss{From: 10, Until: 20, RepairedAt: 25}
	for name, c := range map[string]struct{ have, add, want []Loss }{
		"separate":          {[]Loss{repaired}, []Loss{{From: 30, Until: 40}}, []Loss{repaired, {From: 30, Until: 40}}},
		"during the repair": {[]Loss{repaired}, []Loss{{From: 22, Until: 40}}, []Loss{{From: 10, Until: 40}}},
		"not repaired yet":  {nil, []Loss{{From: 10, Until: 20}, {From: 30, Until: 40}}, []Loss{{From: 10, Until: 40}}},
		"back into the first": {[]Loss{repaired, {From: 30, Until: 40, RepairedAt: 41}},
			[]Loss{{From: 15, Until: 50}}, []Loss{{From: 10, Until: 50}}},
	} {
		got := c.have
		for _, l := range c.add {
			got = addLoss(got, l)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
	var all []Loss
	for i := range int64(2 * lossesMax) {
		all = addLoss(all, Loss{From: 10*i + 1, Until: 10*i + 2, RepairedAt: 10*i + 3})
	}
	if len(all) != lossesMax || all[0].From != 1 || all[0].Until != 10*lossesMax+2 {
		t.Errorf("many losses leave %v", all)
	}
}

// releasedState was saved by release 72acebc8.
const releasedState = `{"Cluster":[1,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0],"Mark":{"Number":7,"At":8},` +
	`"Loss":{"From":1,"Until":2,"Found":3,"Repaired":true}}`

func TestReleasedStateOpens(t *testing.T) {
	s, err := decodeState([]byte(releasedState), grid.ID{1})
	want := []Loss{{From: 1, Until: 2, Found: 3, RepairedAt: 3}}
	if err != nil || s.Mark != (sql.Mark{Number: 7, At: 8}) || s.Highest != 7 || !slices.Equal(s.Losses, want) {
		t.Errorf("got %+v, %v", s, err)
	}
	if s, _ := decodeState([]byte(releasedState), grid.ID{2}); s.Mark.Number != 0 {
		t.Errorf("a restored cluster has inherited %+v", s)
	}
}

func FuzzState(f *testing.F) {
	f.Add([]byte(releasedState))
	f.Fuzz(func(t *testing.T, b []byte) {
		s, err := decodeState(b, grid.ID{1})
		if err == nil && (s.Cluster != grid.ID{1} || s.Highest < s.Mark.Number) {
			t.Errorf("got %+v", s)
		}
	})
}
