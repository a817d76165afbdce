package grid

import (
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// The functions in this file let a feature handle structs instead of bytes. They take their codecs
// from the types (pack.CodecOf) and allocate nothing themselves.

// requestOf is satisfied by *T if that is a Request.
type requestOf[T any] interface {
	*T
	Request
}

// Prepared returns an Op that one slot executes. The function validates a request and returns the
// command or query. Its first field, a string or bytes, is the routing key that selects the slot.
// The function runs on an event loop; see Prepare.
func Prepared[T any, Q requestOf[T], R, C any](
	o Operation[Q, R], prepare func(*Caller, T) (C, error),
) Op {
	return o.PreparedBy(encoding(prepare, firstField))
}

// Committed returns an Op that runs in a record transaction. The first function validates a request
// and returns the command, which the second executes. See Prepare and Commit.
func Committed[T any, Q requestOf[T], R, C any](
	o Operation[Q, R], prepare func(*Caller, T) (C, error),
	commit func(tx record.Tx, now int64, command C) (R, error),
) Op {
	parse, write := pack.CodecOf[C]().Parse, pack.CodecOf[R]().Append
	return o.CommittedBy(encoding(prepare, func(c *Caller, _ []byte) []byte { return c.User[:] }),
		func(tx record.Tx, now int64, body, out []byte) ([]byte, error) {
			command, err := parse(body)
			if err != nil {
				return out, err
			}
			reply, err := commit(tx, now, command)
			if err != nil {
				return out, err
			}
			return write(out, reply), nil
		})
}

// Reading converts a function that lists the rows that a command reads to the type of Op.Reads.
func Reading[C any](
	reads func(command C, want func(*record.Table, ...record.Value)),
) func([]byte, func(*record.Table, ...record.Value)) {
	parse := pack.CodecOf[C]().Parse
	return func(body []byte, want func(*record.Table, ...record.Value)) {
		if command, err := parse(body); err == nil { // Commit reports the error
			reads(command, want)
		}
	}
}

// encoding returns a Prepare that decodes the request, calls prepare and encodes its result.
func encoding[T, C any](
	prepare func(*Caller, T) (C, error), keyOf func(c *Caller, body []byte) []byte,
) Prepare {
	read, write := pack.CodecOf[T]().Read, pack.CodecOf[C]().Append
	return func(c *Caller, in *pack.Cursor, n int, out []byte) (key, body []byte, err error) {
		request, err := read(in, n)
		if err != nil {
			return nil, out, err
		}
		command, err := prepare(c, request)
		if err != nil {
			return nil, out, err
		}
		body = write(out, command)
		return keyOf(c, body[len(out):]), body, nil
	}
}

func firstField(_ *Caller, body []byte) []byte {
	in := pack.NewCursor(body)
	if in.Array(); in.Kind() == pack.KindString {
		return in.String()
	}
	return in.Bytes()
}

// Handler executes one kind of command or query on a state of type S, and appends the reply to out.
// The Turn of a query is nil. A method with this signature can serve an irregular format directly.
type Handler[S any] func(s S, t *Turn, body, out []byte) ([]byte, error)

// Handlers is a table of a state's commands, or of its queries.
type Handlers[S any] map[Kind]Handler[S]

// Run implements State.Apply or State.Query. The argument lacks starts the error message for a kind
// that is not in the table; see NoCommand.
func (h Handlers[S]) Run(s S, lacks string, t *Turn, kind Kind, body, out []byte) ([]byte, error) {
	handler := h[kind]
	if handler == nil {
		return out, NoCommand(lacks, kind)
	}
	reply, err := handler(s, t, body, out)
	if err != nil {
		return out, fault.Of(err)
	}
	return reply, nil
}

// Command returns the Handler of a command that has a reply.
func Command[S, C, R any](apply func(S, *Turn, C) (R, error)) Handler[S] {
	parse, write := pack.CodecOf[C]().Parse, pack.CodecOf[R]().Append
	return func(s S, t *Turn, body, out []byte) ([]byte, error) {
		command, err := parse(body)
		if err != nil {
			return out, err
		}
		reply, err := apply(s, t, command)
		if err != nil {
			return out, err
		}
		return write(out, reply), nil
	}
}

// Action returns the Handler of a command whose reply is empty.
func Action[S, C any](apply func(S, *Turn, C) error) Handler[S] {
	return Command(func(s S, t *Turn, command C) (struct{}, error) {
		return struct{}{}, apply(s, t, command)
	})
}

// Query returns the Handler of a query.
func Query[S, C, R any](answer func(S, C) (R, error)) Handler[S] {
	return Command(func(s S, _ *Turn, query C) (R, error) { return answer(s, query) })
}
