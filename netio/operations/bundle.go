package operations

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/bundle"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/pack"
)

// A bundle contains other operations, so its JSON form cannot be derived from its types. Each write
// and reply is an object with a single member named after the operation:
//
//	{"writes": [{"wallet.update": {…}}, {"storage.write": {…}}]}

func isBundle(op *grid.Op) bool { return op.Kind == bundle.KindWrite }

// partReply is the reply to one of the writes in a bundle.write request.
type partReply struct {
	op    *operation
	reply any
}

// deriveBundle builds the JSON codecs of the bundle operation. It reuses the codecs of the other
// operations, so those must be built first.
func deriveBundle(all map[string]*operation) {
	o := all[bundle.Write.Name]
	if o == nil {
		return
	}
	one := object{"type": "object", "minProperties": 1, "maxProperties": 1}
	write, reply := &jsonform.Form{Schema: one}, &jsonform.Form{Schema: one}
	byKind := make(map[grid.Kind]*operation)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if part := all[name]; part.Commit != nil && bundle.Takes(part.Kind) {
			byKind[part.Kind] = part
			write.Members = append(write.Members,
				jsonform.Member{Form: part.Request, Name: name})
			reply.Members = append(reply.Members,
				jsonform.Member{Form: part.Reply, Name: name})
		}
	}
	write.Read = func(to reflect.Value, tree any) *jsonform.FieldError {
		members, _ := tree.(object)
		names := slices.Collect(maps.Keys(members))
		if len(names) != 1 || write.Member(names[0]) == nil {
			return jsonform.Want("an object with one member, named as an operation: %s",
				write.Known())
		}
		part := all[names[0]]
		q, wrong := part.NewRequest(members[part.Name])
		if wrong != nil {
			return wrong.In("." + part.Name)
		}
		to.Set(reflect.ValueOf(bundle.Of(part.Operation.Operation, q)))
		return nil
	}
	reply.Append = func(b []byte, v reflect.Value) []byte {
		r := v.Interface().(partReply)
		b = fmt.Appendf(b, "{%q:", r.op.Name)
		return append(r.op.Reply.Append(b, reflect.ValueOf(r.reply)), '}')
	}
	o.Request, o.Reply = jsonform.ListOf("writes", write), jsonform.ListOf("replies", reply)
	o.decode = func(q grid.Request, in *pack.Cursor) (any, error) {
		return decodeBundle(byKind, q.(*bundle.Request), in)
	}
}

func decodeBundle(
	parts map[grid.Kind]*operation, q *bundle.Request, in *pack.Cursor,
) (any, error) {
	r, err := bundle.Write.Decode(in)
	if err != nil {
		return nil, err
	}
	if len(r.Replies) != len(q.Writes) {
		return nil, fmt.Errorf("%d replies to %d writes", len(r.Replies), len(q.Writes))
	}
	var out struct{ Replies []partReply }
	for i, w := range q.Writes {
		part, in := parts[w.Kind()], pack.NewCursor(r.Replies[i])
		reply, err := part.Types.Decode(&in)
		if err != nil {
			return nil, err
		}
		out.Replies = append(out.Replies, partReply{part, reply})
	}
	return out, nil
}
