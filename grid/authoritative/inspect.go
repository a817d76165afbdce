package authoritative

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// inspectedBytesMax limits a state that is shown to an operator.
const inspectedBytesMax = 256 << 10

// Inspect returns the number of a running match's next tick, and its state as JSON. The state is
// read between two ticks. The match continues even if its state cannot be encoded.
func Inspect(
	ctx context.Context, hosts grid.Matches, id grid.ID,
) (tick int64, state string, _ error) {
	if hosts == nil {
		return 0, "", errNotFound
	}
	answer, err := hosts.Ask(ctx, id, newMessage(askState, id, 0))
	if err != nil {
		return 0, "", err
	}
	in := pack.NewCursor(answer)
	return in.Int(), string(in.Bytes()), in.Err()
}

// inspect answers the request from Inspect.
func (l *loop) inspect() ([]byte, error) {
	handler, ok := l.handler.(interface{ StateJSON() ([]byte, error) })
	if !ok {
		return nil, fault.New(fault.Unimplemented, "the match's handler cannot show its state")
	}
	state, err := handler.StateJSON()
	err = cmp.Or(err, checkSize("a state", len(state), inspectedBytesMax))
	if err != nil {
		return nil, fault.New(fault.FailedPrecondition, "encode the match's state as JSON: %v", err)
	}
	return pack.AppendBytes(pack.AppendInt(nil, l.tick), state), nil
}
