package group

import (
	"context"
	"encoding/binary"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/stores"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/tombstone"
)

// taker is a grid.Calls that accepts and counts all commands.
type taker struct {
	grid.Calls
	drawn uint64
	taken atomic.Int64
}

func (c *taker) Random(b []byte) {
	c.drawn++
	binary.BigEndian.PutUint64(b, c.drawn)
}

func (c *taker) Repeat(context.Context, grid.Slot, grid.Kind, []byte) ([]byte, error) {
	c.taken.Add(1)
	return nil, nil
}

// userAt returns the id of test user i.
func userAt(i int) (id grid.ID) {
	binary.BigEndian.PutUint64(id[8:], uint64(i)+1)
	return id
}

// TestFullGroup fills a group to its limits of members, join requests and bans. The group must reject more users, and
// deleting it must still work.
func TestFullGroup(t *testing.T) {
	store, err := stores.New(append([]*record.Table{outbox.Table, tombstone.Marks}, Feature.Tables...)...)
	if err != nil {
		t.Fatal(err)
	}
	calls := new(taker)
	s := &service{Records: store, Calls: calls, Clock: clock.Real()}
	g := sample
	g.Members, g.Most, g.requests, g.banned = MembersMax, 2*MembersMax, RequestsMax, BannedMax
	fill := func(from, n int, state State) {
		t.Helper()
		err := store.Update(t.Context(), func(tx record.Tx) error {
			for i := range n {
				is := membership{Standing{userAt(from + i), state, 1}, g.ID}
				if err := is.put(tx); err != nil {
					return err
				}
			}
			return tx.Put(Groups, g.row())
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	fill(0, 1, Superadmin)
	fill(1, MembersMax-1, Member)
	fill(MembersMax, RequestsMax, Request)
	fill(MembersMax+RequestsMax, BannedMax, Banned)

	first, next := &grid.Caller{User: userAt(0)}, &grid.Caller{User: userAt(1 << 20)}
	next.Username = "next"
	_, full := s.join(t.Context(), next, &OneRequest{Group: g.ID})
	for to, want := range map[State]error{Member: errFull, Request: errRequests, Banned: errBanned} {
		of := g
		if err := of.count(None, to); err != want {
			t.Errorf("one more %d: %v, want %v", to, err, want)
		}
	}
	if full != errFull {
		t.Errorf("one more joins: %v", full)
	}
	if r, err := s.delete(t.Context(), first, &DeleteRequest{g.ID}); err != nil || !r.Deleted {
		t.Error("not deleted:", err)
	}
	if calls.taken.Load() == 0 {
		t.Error("nobody was taken off the group's stream")
	}
}

// TestGroupsOfUser checks that a user in GroupsOfUserMax groups must leave one before creating another.
func TestGroupsOfUser(t *testing.T) {
	store, err := stores.New(append([]*record.Table{outbox.Table, tombstone.Marks}, Feature.Tables...)...)
	if err != nil {
		t.Fatal(err)
	}
	s := &service{Records: store, Calls: new(taker), Clock: clock.Real()}
	ann := &grid.Caller{User: grid.ID{1}, Username: "ann"}
	var last Group
	create := func(i int) error {
		r, err := s.create(t.Context(), ann, &CreateRequest{Name: fmt.Sprint("group ", i)})
		if err == nil {
			last = r.Group
		}
		return err
	}
	for i := range GroupsOfUserMax {
		if err := create(i); err != nil {
			t.Fatal(i, err)
		}
	}
	if err := create(-1); fault.CodeOf(err) != fault.ResourceExhausted {
		t.Errorf("one more: %v", err)
	}
	if _, err := s.leave(t.Context(), ann, &OneRequest{Group: last.ID}); err != nil {
		t.Fatal(err)
	}
	if err := create(-1); err != nil {
		t.Errorf("after one was left: %v", err)
	}
	backend := &grid.Caller{User: ann.User, Names: ann.Names, Server: true}
	if _, err := s.create(t.Context(), backend, &CreateRequest{User: ann.User, Name: "official"}); err != nil {
		t.Errorf("a backend's group: %v", err)
	}
}
