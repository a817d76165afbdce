package authoritative

import (
	"context"

	"github.com/thronggrid/throng/grid"
)

// PlayWith serves a PlayRequest with the given services.
func PlayWith(ctx context.Context, s grid.Services, c *grid.Caller, r *PlayRequest) (PlayReply, error) {
	return newGateway(s).play(ctx, c, r)
}

const KindStart = kindStart

// CreateMessage returns the request to create a match with a chosen id.
func CreateMessage(id grid.ID, module string) []byte {
	r := CreateRequest{Module: module}
	return r.Append(newMessage(askCreate, id, r.Fields()))
}

const TellData = tellData

// AddUnsettled pretends that the node has more unsettled matches.
func (h *Host) AddUnsettled(count int64) { h.unsettled.Add(count) }
