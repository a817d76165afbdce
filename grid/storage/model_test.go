package storage_test

import (
	"cmp"
	"crypto/md5"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/storage"
)

const (
	wrongVersion = "Storage write rejected - version check failed."
	denied       = "Storage write rejected - permission denied."
	notDeleted   = "Storage delete rejected - not found, version check failed, or permission denied."
)

// name identifies an object in the model.
type name struct {
	owner           grid.ID
	collection, key string
}

// model is a map-based reference implementation of storage.
type model map[name]storage.Object

func nameOf(o storage.ObjectID) name { return name{o.Owner, o.Collection, o.Key} }

var (
	owners      = []grid.ID{{}, {1}, {2}, {0xff, 15: 0xff}}
	collections = []string{"a", "ab", "b"}
	keys        = []string{"", "k", "k0", "k\x01", "ключ"}[1:]
	values      = []string{`{}`, `{"a": 1}`, ` {"a":1}`, `{"b":"\u0000"}`}
	accesses    = []storage.Access{storage.ByOwner, storage.ByAll, storage.ByNone}
)

func callers() []grid.Caller {
	return []grid.Caller{{User: grid.ID{1}}, {User: grid.ID{2}}, {User: grid.ID{9}, Server: true}}
}

// version picks a random version for a request: the current one, an outdated one, "*" or none.
func (m model) version(t *rapid.T, n name) string {
	old := fmt.Sprintf("%x", md5.Sum([]byte(values[0])))
	return rapid.SampledFrom([]string{"", "", "*", old, m[n].Version}).Draw(t, "version")
}

func (m model) drawID(t *rapid.T, c *grid.Caller) storage.ObjectID {
	o := storage.ObjectID{Owner: c.User, Collection: rapid.SampledFrom(collections).Draw(t, "collection"),
		Key: rapid.SampledFrom(keys).Draw(t, "key")}
	if c.Server || rapid.IntRange(0, 9).Draw(t, "of another") == 0 {
		o.Owner = rapid.SampledFrom(owners).Draw(t, "owner")
	}
	o.Version = m.version(t, nameOf(o))
	return o
}

// write writes a batch of objects to the model, or returns the expected error message.
func (m *model) write(c *grid.Caller, now int64, batch []storage.Object) (acks []storage.Ack, why string) {
	for _, o := range batch {
		if !c.Server && o.Owner != (grid.ID{}) && o.Owner != c.User {
			return nil, denied
		}
	}
	next := clone(*m)
	for _, o := range batch {
		if !c.Server {
			o.Owner = c.User
		}
		n := nameOf(o.ID())
		was, there := next[n]
		switch {
		case o.Version == "*" && there, o.Version != "" && o.Version != "*" && o.Version != was.Version:
			return nil, wrongVersion
		case there && was.Write == storage.ByNone && !c.Server:
			return nil, denied
		}
		o.Version, o.Created, o.Updated = fmt.Sprintf("%x", md5.Sum([]byte(o.Value))), now, now
		if there {
			o.Created = was.Created
		}
		next[n] = o
		acks = append(acks, storage.Ack{Version: o.Version, Created: o.Created, Updated: o.Updated})
	}
	*m = next
	return acks, ""
}

func (m *model) remove(c *grid.Caller, batch []storage.ObjectID) (why string) {
	next := clone(*m)
	for _, o := range batch {
		if !c.Server && o.Owner == (grid.ID{}) {
			o.Owner = c.User
		}
		was, there := next[nameOf(o)]
		if !c.Server && (!there || o.Owner != c.User || was.Write == storage.ByNone) ||
			o.Version != "" && o.Version != was.Version {
			return notDeleted
		}
		delete(next, nameOf(o))
	}
	*m = next
	return ""
}

func clone(m model) model {
	out := model{}
	maps.Copy(out, m)
	return out
}

func mayRead(c *grid.Caller, o storage.Object) bool {
	return c.Server || o.Read == storage.ByAll || o.Read == storage.ByOwner && o.Owner == c.User
}

// list returns the objects that the caller's ListRequest should return, in order.
func (m model) list(c *grid.Caller, r *storage.ListRequest) (out []storage.Object) {
	for _, o := range m {
		if o.Collection == r.Collection && (r.Public && o.Read == storage.ByAll ||
			!r.Public && o.Owner == r.Owner && mayRead(c, o)) {
			out = append(out, o)
		}
	}
	slices.SortFunc(out, func(a, b storage.Object) int {
		return cmp.Or(cmp.Compare(a.Key, b.Key), slices.Compare(a.Owner[:], b.Owner[:]))
	})
	return out
}

// TestModel compares the results of random storage requests with a reference model. It covers players, backends and
// conflicting writes.
func TestModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w, m := newWorld(t), model{}
		step := map[string]func(*rapid.T){
			"write":  func(t *rapid.T) { writes(t, w, &m) },
			"delete": func(t *rapid.T) { deletes(t, w, &m) },
			"read":   func(t *rapid.T) { reads(t, w, m) },
			"list":   func(t *rapid.T) { lists(t, w, m) },
		}
		t.Repeat(step)
		drop(t, w, m)
	})
}

func check(t *rapid.T, what string, got, want any, err error, why string) {
	text, code := "", fault.OK
	if err != nil {
		text = fault.Of(err).Message
	}
	switch why {
	case "":
	case wrongVersion:
		code = fault.FailedPrecondition
	default:
		code = fault.InvalidArgument
	}
	if text != why || fault.CodeOf(err) != code || why == "" && !reflect.DeepEqual(got, want) {
		t.Fatalf("%s: %+v, %v\nwant %+v, %s", what, got, err, want, why)
	}
}

func writes(t *rapid.T, w *world, m *model) {
	c := rapid.SampledFrom(callers()).Draw(t, "caller")
	batch := make([]storage.Object, rapid.IntRange(0, 4).Draw(t, "objects"))
	for i := range batch {
		id := m.drawID(t, &c)
		batch[i] = storage.Object{Collection: id.Collection, Key: id.Key, Owner: id.Owner, Version: id.Version,
			Value: rapid.SampledFrom(values).Draw(t, "value"), Read: rapid.SampledFrom(accesses).Draw(t, "read"),
			Write: rapid.SampledFrom([]storage.Access{0, 0, storage.ByNone}).Draw(t, "write")}
	}
	// Repeat the write, to simulate several clients that all read the same version.
	for range rapid.IntRange(1, 3).Draw(t, "clones") {
		got, err := do(w, &c, storage.Write, &storage.WriteRequest{Objects: batch})
		want, why := m.write(&c, w.now, batch)
		check(t, fmt.Sprintf("write %+v", batch), append([]storage.Ack{}, got.Acks...),
			append([]storage.Ack{}, want...), err, why)
	}
}

func deletes(t *rapid.T, w *world, m *model) {
	c := rapid.SampledFrom(callers()).Draw(t, "caller")
	batch := make([]storage.ObjectID, rapid.IntRange(0, 3).Draw(t, "objects"))
	for i := range batch {
		batch[i] = m.drawID(t, &c)
	}
	_, err := do(w, &c, storage.Delete, &storage.DeleteRequest{Objects: batch})
	check(t, fmt.Sprintf("delete %+v", batch), nil, nil, err, m.remove(&c, batch))
}

func reads(t *rapid.T, w *world, m model) {
	c := rapid.SampledFrom(callers()).Draw(t, "caller")
	ids, want := make([]storage.ObjectID, rapid.IntRange(0, 40).Draw(t, "objects")), []storage.Object(nil)
	for i := range ids {
		ids[i] = m.drawID(t, &c)
		if o, there := m[nameOf(ids[i])]; there && mayRead(&c, o) {
			want = append(want, o)
		}
	}
	got, err := do(w, &c, storage.Read, &storage.ReadRequest{Objects: ids})
	check(t, "read", got.Objects, want, err, "")
}

func lists(t *rapid.T, w *world, m model) {
	c := rapid.SampledFrom(callers()).Draw(t, "caller")
	r := storage.ListRequest{Collection: rapid.SampledFrom(collections).Draw(t, "collection"),
		Public: rapid.Bool().Draw(t, "public"), Limit: rapid.IntRange(0, 3).Draw(t, "limit")}
	if !r.Public {
		r.Owner = rapid.SampledFrom(owners).Draw(t, "owner")
	}
	var got []storage.Object
	for {
		page, err := do(w, &c, storage.List, &r)
		if err != nil || r.Limit > 0 && len(page.Objects) > r.Limit {
			t.Fatalf("%d objects, %v", len(page.Objects), err)
		}
		got = append(got, page.Objects...)
		if r.Cursor = page.Next; r.Cursor == nil {
			break
		}
	}
	check(t, fmt.Sprintf("list %+v", r), got, m.list(&c, &r), nil, "")
}

// drop deletes each user's objects in turn, and checks that the other users' objects remain.
func drop(t *rapid.T, w *world, m model) {
	for _, user := range owners {
		maps.DeleteFunc(m, func(_ name, o storage.Object) bool { return o.Owner == user })
		if err := storage.DeleteUser(t.Context(), w.store, user); err != nil {
			t.Fatal(err)
		}
		server := callers()[2]
		for _, collection := range collections {
			r := storage.ListRequest{Collection: collection, Public: true}
			page, err := do(w, &server, storage.List, &r)
			check(t, "what others have", append([]storage.Object(nil), page.Objects...), m.list(&server, &r), err, "")
		}
	}
}

// TestManyLargeObjects checks that a request replacing too much data is rejected, so that it cannot stall other writes.
func TestManyLargeObjects(t *testing.T) {
	w, c := newWorld(t), callers()[0]
	value := `{"a":"` + strings.Repeat("x", storage.ValueBytesMax-8) + `"}`
	var all []storage.Object
	for size := 0; size <= storage.ReplacedBytesMax; size += len(value) {
		o := storage.Object{Collection: "c", Key: fmt.Sprint(size), Value: value}
		if _, err := do(w, &c, storage.Write, &storage.WriteRequest{Objects: []storage.Object{o}}); err != nil {
			t.Fatal(err)
		}
		o.Value = "{}"
		all = append(all, o)
	}
	write := func(all []storage.Object) fault.Code {
		_, err := do(w, &c, storage.Write, &storage.WriteRequest{Objects: all})
		return fault.CodeOf(err)
	}
	if too, few := write(all), write(all[1:]); too != fault.ResourceExhausted || few != fault.OK {
		t.Errorf("%d objects: %v, and one less: %v", len(all), too, few)
	}
}
