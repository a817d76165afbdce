// Package develop declares the admin routes behind the console's pages for developers: deployed
// files, function statistics, jobs, script logs and the API explorer.
//
// Each node keeps its own statistics and log lines in memory. A route collects them from all live
// nodes, and its reply names the nodes that did not respond.
package develop

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/deploy"
	"github.com/thronggrid/throng/netio/admin/route"
)

// Cluster collects data from every live node. Each method returns the data by node number, and the
// nodes that did not reply.
type Cluster interface {
	Functions(context.Context) (map[uint32][]script.FunctionStats, []uint32)
	Jobs(context.Context) (map[uint32][]deploy.JobStats, []uint32)
	Logs(context.Context, LogQuery) (map[uint32]LogBatch, []uint32)
}

// Routes lists the package's routes. They need the services Cluster, API and *deploy.Node.
var Routes = route.List(ListFiles, ListFunctions, ListJobs, ReadLogs, ListEndpoints, CallEndpoint)

// NameFilter requests a page of the items whose name contains a text, ignoring case.
type NameFilter struct {
	Query string `json:"q,omitempty"`
	route.Page
}

func contains(text, part string) bool {
	return part == "" || strings.Contains(strings.ToLower(text), strings.ToLower(part))
}

var errCursor = fault.New(fault.InvalidArgument, "invalid cursor: start again without one")

// pageOf returns one page of a list that is in memory, and the cursor of the next page.
func pageOf[T any](all []T, p route.Page) (page []T, next string, err error) {
	first, err := strconv.Atoi(cmp.Or(p.Cursor, "0"))
	if err != nil || first < 0 {
		return nil, "", errCursor
	}
	if page = all[min(first, len(all)):]; len(page) > p.Limit {
		page, next = page[:p.Limit], strconv.Itoa(first+p.Limit)
	}
	return page, next, nil
}

func newer(a, b script.RecentError) script.RecentError {
	if b.Time.After(a.Time) {
		return b
	}
	return a
}
