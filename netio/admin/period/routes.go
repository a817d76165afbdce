package period

import (
	"io"
	"math"
	"net/http"
	"time"

	"github.com/thronggrid/throng/netio/admin/route"
)

// Routes lists the package's routes. They need a Store among the services.
var Routes = route.List(ListRoute, RestoreRoute, PlanAbandonRoute, AbandonRoute)

// The routes of "throng admin period".
var (
	ListRoute = route.New(route.Spec{
		Name: "period.list", Pattern: "GET /admin/periods", Scope: route.ClusterRead,
		Doc: "List the damaged periods of leaderboards"}, list)
	RestoreRoute = route.New(route.Spec{
		Name: "period.restore", Pattern: "POST /admin/periods/restore", Scope: route.ClusterWrite,
		Doc: "Put a damaged period back", Changes: true, Slow: true, Query: true,
		BodyBytes: math.MaxInt64}, restore) // the body is streamed into a file
	PlanAbandonRoute = route.New(route.Spec{
		Name: "period.plan", Pattern: "GET /admin/periods/abandon", Scope: route.ClusterRead,
		Doc: "Preview abandoning a damaged period"}, planAbandon)
	AbandonRoute = route.New(route.Spec{
		Name: "period.abandon", Pattern: "POST /admin/periods/abandon", Scope: route.ClusterWrite,
		Doc: "Delete a damaged period", Changes: true, Slow: true}, abandon)
)

// List is the reply of ListRoute.
type List struct {
	Gaps []Gap `json:"periods"`
}

func list(c *route.Call, _ *route.Empty) (List, error) {
	gaps, err := route.Service[Store](c).Gaps(c)
	return List{gaps}, err
}

func restore(c *route.Call, q *RestoreRequest) (Gap, error) {
	body := upload{c.Request.Body, http.NewResponseController(c.Writer)}
	return Restore(c, route.Service[Store](c), q, body)
}

func planAbandon(c *route.Call, q *AbandonRequest) (Abandoned, error) {
	return PlanAbandon(c, route.Service[Store](c), q)
}

func abandon(c *route.Call, q *AbandonRequest) (Abandoned, error) {
	return Abandon(c, route.Service[Store](c), q)
}

// uploadStall is how long an upload may send nothing.
const uploadStall = time.Minute

// upload is a request's body that may take any time, as long as it makes progress.
type upload struct {
	body    io.Reader
	control *http.ResponseController
}

func (u upload) Read(b []byte) (int, error) {
	_ = u.control.SetReadDeadline(time.Now().Add(uploadStall)) // or the route's deadline applies
	return u.body.Read(b)
}
