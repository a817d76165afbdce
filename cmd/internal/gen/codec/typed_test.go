package main

import (
	"errors"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

var (
	add         = grid.Operation[*addRequest, addReply]{Kind: 0x7001, Write: true}
	errNegative = fault.New(fault.InvalidArgument, "negative")
)

func prepareAdd(c *grid.Caller, r addRequest) (addCommand, error) {
	if r.By < 0 {
		return addCommand{}, errNegative
	}
	return addCommand{r.Name, c.User, r.By}, nil
}

type counter struct{ total int64 }

func (c *counter) add(_ *grid.Turn, a addCommand) (addReply, error) {
	c.total += a.By
	return addReply{c.total}, nil
}

func TestTypedCommand(t *testing.T) {
	op, handlers := grid.Prepared(add, prepareAdd), grid.Handlers[*counter]{add.Kind: grid.Command((*counter).add)}
	caller, state, in := &grid.Caller{User: grid.ID{1}}, new(counter), new(pack.Cursor)
	request, buffer := (&addRequest{"gold", 5}).Append(nil), append(make([]byte, 0, 99), '>')
	allocations := testing.AllocsPerRun(10, func() {
		*in, state.total = pack.NewCursor(request), 2
		key, body, err := op.Accept(caller, in, 2, buffer)
		reply, applyErr := handlers.Run(state, "no command", nil, add.Kind, body[1:], body[len(body):])
		if string(key) != "gold" || string(reply) != "\x91\x07" || err != nil || applyErr != nil {
			t.Fatalf("key %q, reply %x, errors %v and %v", string(key), string(reply), err, applyErr)
		}
	})
	if allocations > 0 {
		t.Errorf("%v allocations, want 0", allocations)
	}

	*in = pack.NewCursor((&addRequest{"gold", -1}).Append(nil))
	if _, body, err := op.Accept(caller, in, 2, buffer); !errors.Is(err, errNegative) || string(body) != ">" {
		t.Errorf("a negative amount gives %q, %v", body, err)
	}
	for kind, want := range map[grid.Kind]fault.Code{add.Kind: fault.InvalidArgument, 0x7002: fault.Unimplemented} {
		out, err := handlers.Run(state, "no command", nil, kind, []byte("\x91\xa0"), buffer)
		if e, ok := err.(*fault.Error); !ok || e.Code != want || string(out) != ">" {
			t.Errorf("kind %#x gives %q, %v; want %v", kind, out, err, want)
		}
	}
}

func TestTypedTransaction(t *testing.T) {
	op := grid.Committed(add, prepareAdd, func(_ record.Tx, now int64, a addCommand) (addReply, error) {
		return addReply{now + a.By}, nil
	})
	caller := &grid.Caller{User: grid.ID{1}}
	key, body, err := op.Accept(caller, new(pack.NewCursor((&addRequest{"gold", 5}).Append(nil))), 2, nil)
	reply, commitErr := op.Commit(nil, 2, body, nil)
	if grid.ID(key) != caller.User || string(reply) != "\x91\x07" || err != nil || commitErr != nil {
		t.Errorf("key %x, reply %x, errors %v and %v", key, reply, err, commitErr)
	}
	var read []grid.ID
	reads := grid.Reading(func(a addCommand, _ func(*record.Table, ...record.Value)) { read = append(read, a.User) })
	reads(body, nil)
	if reads(body[:3], nil); len(read) != 1 || read[0] != caller.User {
		t.Errorf("reads for %v, want only the caller", read)
	}
}
