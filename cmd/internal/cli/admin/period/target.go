package period

import (
	"context"
	"io"

	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/netio/admin/period"
	"github.com/thronggrid/throng/netio/admin/route"
)

// running is a target that sends requests to a node.
type running struct{ node *adminclient.Client }

func (r running) Gaps(ctx context.Context) ([]period.Gap, error) {
	list, err := adminclient.Send(ctx, r.node, period.ListRoute, &route.Empty{})
	return list.Gaps, err
}

func (r running) restore(
	ctx context.Context, q *period.RestoreRequest, from *io.SectionReader,
) (period.Gap, error) {
	return adminclient.Upload(ctx, r.node, period.RestoreRoute, q, from)
}

func (r running) planAbandon(
	ctx context.Context, q *period.AbandonRequest,
) (period.Abandoned, error) {
	return adminclient.Send(ctx, r.node, period.PlanAbandonRoute, q)
}

func (r running) abandon(ctx context.Context, q *period.AbandonRequest) (period.Abandoned, error) {
	return adminclient.Send(ctx, r.node, period.AbandonRoute, q)
}

// stopped is a target that applies a node's rules to a data directory.
type stopped struct{ period.Store }

func (s stopped) restore(
	ctx context.Context, q *period.RestoreRequest, from *io.SectionReader,
) (period.Gap, error) {
	return period.Restore(ctx, s.Store, q, from)
}

func (s stopped) planAbandon(
	ctx context.Context, q *period.AbandonRequest,
) (period.Abandoned, error) {
	return period.PlanAbandon(ctx, s.Store, q)
}

func (s stopped) abandon(ctx context.Context, q *period.AbandonRequest) (period.Abandoned, error) {
	return period.Abandon(ctx, s.Store, q)
}
