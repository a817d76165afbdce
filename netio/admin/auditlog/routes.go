package auditlog

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

// Routes lists the routes of the audit log.
var Routes = route.List(List, Export, ReportExport)

// List returns a page of entries, newest first.
var List = route.New(route.Spec{Name: "audit.list", Pattern: "GET /admin/audit",
	Doc: "Search the audit log", Scope: route.AuditRead}, list)

// Export downloads all matching entries as a CSV file.
var Export = route.Download(route.Spec{Name: "audit.export", Pattern: "GET /admin/audit/export",
	Doc: "Export the audit log as CSV", Scope: route.AuditRead, Export: true, Slow: true}, export)

// ReportExport records that the console saves a table as a file. The console builds that file from
// ordinary list requests, which are not audited.
var ReportExport = route.New(route.Spec{Name: "console.export", Pattern: "POST /admin/me/export",
	Doc: "Record the export of a table", Scope: route.Self, Export: true},
	func(*route.Call, *TableExport) (route.Empty, error) { return route.Empty{}, nil })

// TableExport names an exported table and the URL of the view that shows it.
type TableExport struct {
	Table string `json:"table" audit:"target"`
	View  string `json:"view" audit:"detail"`
}

// AuditFilter selects entries. Empty fields match every entry.
type AuditFilter struct {
	Search string    `json:"search,omitempty" audit:"detail"` // words that must all occur
	Actor  string    `json:"actor,omitempty" audit:"detail"`
	Action string    `json:"action,omitempty" audit:"detail"`
	Result string    `json:"result,omitempty" audit:"detail"`
	Since  time.Time `json:"since,omitzero" audit:"detail"`
	Until  time.Time `json:"until,omitzero" audit:"detail"`
}

// AuditRequest asks for one page of entries.
type AuditRequest struct {
	AuditFilter
	route.Page
}

// AuditPage is one page of entries. Cursor is empty on the last page.
type AuditPage struct {
	Entries []audit.Entry `json:"entries"`
	Cursor  string        `json:"cursor,omitempty"`
}

const searchWordsMax = 8

var (
	results     = []string{"", audit.OK, audit.Refused, audit.Failed, audit.Unknown}
	validCursor = regexp.MustCompile(`^([0-9a-f]{16}\w*)?$`)
)

func (q *AuditRequest) check() error {
	switch {
	case !slices.Contains(results, q.Result):
		return fault.New(fault.InvalidArgument, "result must be ok, refused, failed or unknown")
	case len(strings.Fields(q.Search)) > searchWordsMax:
		return fault.New(fault.InvalidArgument, "search for at most %d words", searchWordsMax)
	case !validCursor.MatchString(q.Cursor):
		return fault.New(fault.InvalidArgument, "cursor must come from the previous page")
	}
	return nil
}

func list(c *route.Call, q *AuditRequest) (page AuditPage, err error) {
	if err := cmp.Or(q.check(), c.NotReady); err != nil {
		return page, err
	}
	query := audit.Query{Text: q.Search, Actor: q.Actor, Action: q.Action, Result: q.Result,
		From: audit.NewID(q.Since, ""), Before: q.Cursor, Limit: q.Limit}
	if q.Cursor == "" && !q.Until.IsZero() {
		query.Before = audit.NewID(q.Until, "")
	}
	page.Entries, page.Cursor, err = audit.Search(c, c.Calls, query)
	return page, err
}

func export(c *route.Call, filter *AuditFilter) error {
	table := c.CSV("audit.csv")
	table.Row(append([]string{"time"}, audit.Recorded.Fields...)...)
	q := &AuditRequest{*filter, route.Page{Limit: route.PageMax}}
	for {
		page, err := list(c, q)
		if err != nil {
			return err
		}
		for _, e := range page.Entries {
			row := []string{e.Time.Format(time.RFC3339Nano)}
			for _, text := range e.Texts() {
				row = append(row, *text)
			}
			table.Row(row...)
		}
		if q.Cursor = page.Cursor; q.Cursor == "" {
			return table.Flush()
		}
	}
}
