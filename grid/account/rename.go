package account

import (
	"context"
	"time"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// RenameRequest changes a username or display name.
//
//codec:generate request
type RenameRequest struct {
	User grid.ID `codec:"user,nil"` // defaults to the caller; only a backend may name another user
	Name string  `sdk:"required" input:"required"`
}

func readRename(in *pack.Cursor, n int) (*RenameRequest, error) {
	r := new(RenameRequest)
	return r, readUserTexts(in, n, 2, &r.User, &r.Name)
}

// readUserTexts decodes a request that consists of a target user and UTF-8 strings. The request has
// n fields and needs at least want. A string that is missing or nil stays empty.
func readUserTexts(in *pack.Cursor, n, want int, user *grid.ID, texts ...*string) (err error) {
	if err := grid.CheckFields(n, want); err != nil {
		return err
	}
	if *user, err = grid.ReadWhom(in); err != nil {
		return err
	}
	for _, text := range texts[:min(n-1, len(texts))] {
		if in.Nil() {
			continue
		}
		*text = string(in.String())
		if !utf8.ValidString(*text) {
			return fault.New(fault.InvalidArgument, "%.50q is not UTF-8: send text", *text)
		}
	}
	return in.Err()
}

func (k handlers) rename(ctx context.Context, c *grid.Caller, r *RenameRequest) (Done, error) {
	return Done{}, k.changeName(ctx, c, r, k.Rename)
}

func (k handlers) setDisplayName(
	ctx context.Context, c *grid.Caller, r *RenameRequest,
) (Done, error) {
	return Done{}, k.changeName(ctx, c, r, k.SetDisplayName)
}

// changeName sets one of a user's names.
func (k handlers) changeName(
	ctx context.Context, c *grid.Caller, r *RenameRequest,
	set func(context.Context, grid.ID, string) error,
) error {
	user, err := c.Whom(r.User)
	if err != nil {
		return err
	}
	if err = set(ctx, user, r.Name); err == nil {
		k.awaitGateways(ctx, user)
	}
	return err
}

// namedWithin is roughly how long a rename waits for the user's gateways to acknowledge the new
// name. An unreachable gateway receives the name later.
const namedWithin = time.Second

// awaitGateways waits until the gateways that the user is connected to have acknowledged the user's
// current name. This ensures that messages sent after a rename carry the new name. It gives up
// after about namedWithin.
func (k handlers) awaitGateways(ctx context.Context, user grid.ID) {
	if k.services.Clock == nil {
		return
	}
	body := call.AppendUserQuery(nil, call.UserQuery{User: user})
	for pause := time.Millisecond; pause < namedWithin; pause *= 2 {
		waiting, err := call.Reply[call.BoolReply](
			k.Calls.Query(ctx, grid.SlotOf(user[:]), session.KindNaming, body))
		// Ignore an error, because the rename itself succeeded.
		if err != nil || !waiting.Yes || clock.Sleep(ctx, k.services.Clock, pause) != nil {
			return
		}
	}
}
