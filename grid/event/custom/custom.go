// Package custom lets a game's clients, backends and modules publish their own events. An event
// goes to the event stream of the node that receives it and changes no state. A node without a
// stream validates and discards it, so games work the same either way.
package custom

import (
	"context"
	"maps"
	"slices"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// The limits of this feature.
const (
	NameBytesMax  = 128    // length of an event's name
	PropertiesMax = 10_000 // properties per event
	// PropertiesBytesMax is the total size of property names and values that any server accepts.
	// The setting metadata_bytes_max usually allows more.
	PropertiesBytesMax = 32 << 10
)

// timeEnd is the end of year 9999, the limit of RFC 3339, in Unix microseconds.
const timeEnd = 253402300800 * 1_000_000

// KindPublish is the kind of Publish.
const KindPublish grid.Kind = 0x1501

// Publish adds an event to the event stream. It replies without waiting for the disk or the
// receiver.
var Publish = grid.Operation[*Request, Reply]{
	Kind: KindPublish, Name: "event.publish", Changes: true,
	Scope:  "events.write",
	Decode: func(in *pack.Cursor) (Reply, error) { return Reply{}, in.End(in.Fields(0)) },
}

// Players and backends have separate event types, so that a player cannot forge a trusted event.
var (
	byPlayer = event.NewType("custom.player", "name user properties timestamp",
		"a client published a custom event; all fields except `user` are unverified")
	byStudio = event.NewType("custom.studio", "name user properties timestamp",
		"a module or backend published a custom event; `user` is null")
)

// Feature declares the custom event feature.
var Feature = grid.Feature{
	Kinds: 0x1500,
	Since: 2,
	Ops: func(s grid.Services) []grid.Op {
		serve := func(ctx context.Context, c *grid.Caller, r *Request) (Reply, error) {
			size := 0
			for name, value := range r.Properties {
				size += len(name) + len(value)
			}
			if err := c.Limits.CheckMetadata(size); err != nil {
				return Reply{}, err
			}
			if id := grid.StepRequest(ctx); id.Seq != 0 && r.ID == (grid.ID{}) {
				r.ID = grid.ClientID(id.Client, pack.AppendUint(nil, id.Seq))
			}
			r.publish(s.Events.NewBatch(), c)
			if s.Published != nil {
				ctx = grid.WithStepRequest(ctx, grid.RequestID{}) // the game's code gets it
				s.Published(ctx, c, r.Name, r.Properties, r.Timestamp)
			}
			return Reply{}, nil
		}
		return []grid.Op{Publish.ServedBy(read, serve,
			func(out []byte, _ Reply) []byte { return pack.AppendArray(out, 0) })}
	},
	Events: []*event.Type{byPlayer, byStudio},
}

// Request is an event.
//
//codec:generate request read=read
type Request struct {
	Name       string            `audit:"target" sdk:"required"`
	Properties map[string]string `codec:"properties"`
	// event time according to the sender, in Unix microseconds; optional
	Timestamp int64
	// ID, if set, gives a resent event the same id in the stream. Otherwise each request gets a new
	// id.
	ID grid.ID `codec:"user,nil"`
}

// Reply is the empty reply that confirms that the event was accepted.
type Reply struct{}

func (r *Request) validate() error {
	switch {
	case r.Name == "" || len(r.Name) > NameBytesMax || !utf8.ValidString(r.Name):
		return fault.InvalidOrOver(len(r.Name) > NameBytesMax,
			"an event name must be 1 to %d bytes of UTF-8", NameBytesMax)
	case r.Timestamp < 0 || r.Timestamp >= timeEnd:
		return fault.New(fault.InvalidArgument,
			"an event timestamp must be in the years 1970 to 9999")
	}
	return nil
}

func readProperties(in *pack.Cursor) (map[string]string, error) {
	n := in.Array()
	if n%2 != 0 || n > 2*PropertiesMax {
		return nil, fault.OverLimit(
			"an event may have up to %d properties, each with a name and a value", PropertiesMax)
	}
	all := make(map[string]string, n/2)
	for range n / 2 {
		name, value := in.String(), in.String()
		all[string(name)] = string(value)
	}
	return all, in.Err()
}

// appendProperties encodes [name, value, name, value, …], sorted by name.
//
//protocol:wire string[]
func appendProperties(b []byte, all map[string]string) []byte {
	b = pack.AppendArray(b, 2*len(all))
	for _, name := range slices.Sorted(maps.Keys(all)) {
		b = pack.AppendString(pack.AppendString(b, name), all[name])
	}
	return b
}

func (r *Request) publish(to *event.Batch, c *grid.Caller) {
	what, user := byPlayer, c.User
	if c.Server {
		what, user = byStudio, grid.ID{}
	}
	if !to.Wants(what) {
		return
	}
	values := []event.Value{
		event.Text(r.Name), event.ID(user), event.Map(r.Properties), event.Time(r.Timestamp)}
	if r.ID == (grid.ID{}) {
		to.Add(what, values...)
	} else { // hash in the user id, so that a player cannot reuse another player's event id
		to.AddAs(grid.ClientID(user, append([]byte("event:"), r.ID[:]...)), what, values...)
	}
	to.Flush()
}
