package account

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// ShadowRequest has others no longer notice what a user says and scores, without the user noticing
// that; or lets them notice it again: [user, shadowed].
type ShadowRequest struct {
	User     grid.ID
	Shadowed bool
}

// Fields is the number of fields that Append appends.
func (r *ShadowRequest) Fields() int { return 2 }

// Append appends the fields of the request.
func (r *ShadowRequest) Append(b []byte) []byte {
	return pack.AppendBool(grid.AppendWhom(b, r.User), r.Shadowed)
}

func readShadow(in *pack.Cursor, n int) (*ShadowRequest, error) {
	r, err := readBan(in, n)
	if err != nil {
		return nil, err
	}
	return &ShadowRequest{r.User, r.Banned}, nil
}

// shadow returns once the gateways know it, as far as awaitGateways waits for them, and what the
// user did before has moved: so all that others read from then on is as it should be. To do it
// again does no harm.
func (k keeper) shadow(
	ctx context.Context, c *grid.Caller, r *ShadowRequest,
) (done Done, err error) {
	user, err := c.Whom(r.User)
	if err != nil {
		return done, err
	}
	if err := k.Shadow(ctx, user, r.Shadowed); err != nil {
		return done, err
	}
	if err := k.awaitGateways(ctx, user); err != nil {
		return done, err
	}
	return done, k.services.ShadowUser(ctx, user, r.Shadowed)
}
