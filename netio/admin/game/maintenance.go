package game

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes that close the game, or shut out its old builds.
var (
	GetMaintenance = route.New(route.Spec{Name: "maintenance.get",
		Pattern: "GET /admin/maintenance",
		Doc:     "Show whether the game is closed", Scope: route.ClusterRead}, getMaintenance)
	CloseGame = route.New(route.Spec{Name: "maintenance.close",
		Pattern: "POST /admin/maintenance/close", Doc: "Close the game to players",
		Scope: route.MaintenanceWrite, Changes: true, BodyBytes: 1 << 20}, closeGame)
	OpenGame = route.New(route.Spec{Name: "maintenance.open",
		Pattern: "POST /admin/maintenance/open", Doc: "Open the game to players",
		Scope: route.MaintenanceWrite, Changes: true}, openGame)
	RequireVersion = route.New(route.Spec{Name: "maintenance.require",
		Pattern: "POST /admin/maintenance/require", Doc: "Set the game's minimum version",
		Scope: route.MaintenanceWrite, Changes: true}, requireVersion)

	maintenanceRoutes = route.List(GetMaintenance, CloseGame, OpenGame, RequireVersion)
)

// Gates is the node's side of the maintenance routes.
type Gates struct {
	Grace time.Duration // the default for CloseRequest.GraceSeconds
	// Survey returns the state of each live node that has answered, and lists the others.
	Survey func(context.Context) (_ map[uint32]GateState, missing []uint32)
}

// GateState is what one node enforces.
type GateState struct {
	Revision uint64
	Drained  bool // it is closed, and the requests from before that have finished
}

// Maintenance describes who may play.
type Maintenance struct {
	State          string     `json:"state"` // "open", "closing" or "closed"
	Starts         time.Time  `json:"starts,omitzero"`
	Ends           time.Time  `json:"ends,omitzero"`
	Message        string     `json:"message,omitempty"`
	Testers        []route.ID `json:"testers"`
	MinimumVersion string     `json:"minimum_version,omitempty"`
	UpdateURL      string     `json:"update_url,omitempty"`
	// GraceSeconds is how long before Starts the matches are told to end. It is nil while open.
	GraceSeconds *int `json:"grace_seconds,omitempty"`
	// Behind lists the live nodes that do not enforce this yet, or still finish players' requests.
	Behind []uint32 `json:"behind"`
}

func getMaintenance(c *route.Call, _ *route.Empty) (Maintenance, error) {
	s, err := maintenance.Get(c, c.Calls)
	m := Maintenance{State: "open", Message: s.Closure.Message, MinimumVersion: s.Minimum.Version,
		UpdateURL: s.Minimum.URL, Starts: timeOf(s.Closure.Starts), Ends: timeOf(s.Closure.Ends),
		Testers: convert(s.Closure.Testers, func(id grid.ID) route.ID { return route.ID(id) })}
	if time.Now().Before(m.Starts) {
		m.State = "closing"
	} else if s.Closure.Starts != 0 {
		m.State = "closed"
	}
	if s.Closure.Starts != 0 {
		m.GraceSeconds = new(int(s.Closure.Grace / time.Second.Microseconds()))
	}
	if err != nil || s.Revision == 0 {
		return m, err
	}
	states, missing := route.Service[Gates](c).Survey(c)
	for node, state := range states {
		if state.Revision < s.Revision || m.State == "closed" && !state.Drained {
			missing = append(missing, node)
		}
	}
	m.Behind = slices.Sorted(slices.Values(missing))
	return m, nil
}

// CloseRequest closes the game, or edits its closure. Omitted fields keep their values.
type CloseRequest struct {
	Message *string `json:"message,omitempty" audit:"detail"`
	// Starts is when players are refused. For a new closure, it defaults to after the grace time.
	Starts time.Time `json:"starts,omitzero" audit:"detail"`
	// Now starts the grace time now. It replaces a planned closure, and keeps none of its details.
	Now  bool      `json:"now,omitempty" audit:"detail"`
	Ends time.Time `json:"ends,omitzero" audit:"detail"` // only for the players' information
	// NoEnd removes the expected end.
	NoEnd bool `json:"no_end,omitempty"`
	// GraceSeconds is how long before Starts the matches are told to end.
	GraceSeconds *int      `json:"grace_seconds,omitempty"`
	Testers      *[]string `json:"testers,omitempty" audit:"detail"` // user ids or usernames
}

func (q *CloseRequest) check() error {
	switch s := q.GraceSeconds; {
	case s != nil && (*s < 0 || *s > 86_400):
		return invalid("the grace time must be from 0 seconds to a day")
	case q.Testers != nil && len(*q.Testers) > maintenance.TestersMax:
		return invalid("list up to %d testers", maintenance.TestersMax)
	case q.Now && !q.Starts.IsZero():
		return invalid("give either a start or now")
	case q.NoEnd && !q.Ends.IsZero():
		return invalid("give either an expected end or no_end")
	}
	return nil
}

// apply returns the closure that results from the request, except for new testers.
func (q *CloseRequest) apply(
	c maintenance.Closure, grace time.Duration, now time.Time,
) (_ maintenance.Closure, err error) {
	isPlanned := c.Starts-c.Grace > now.UnixMicro()
	if isPlanned && *q == (CloseRequest{}) {
		return c, invalid("a closure is planned for %s: to close the game now, set now (--now)",
			timeOf(c.Starts).Format(time.RFC3339))
	}
	replacesPlan := isPlanned && q.Now
	if c.Starts == 0 || replacesPlan {
		c = maintenance.Closure{Grace: grace.Microseconds()}
	}
	if q.GraceSeconds != nil {
		c.Grace = int64(*q.GraceSeconds) * time.Second.Microseconds()
	}
	if c.Starts, err = q.startOf(c, now); err != nil {
		return c, err
	}
	switch {
	case !q.Ends.IsZero() && q.Ends.UnixMicro() <= c.Starts:
		return c, invalid("the expected end must be after the start")
	case !q.Ends.IsZero():
		c.Ends = q.Ends.UnixMicro()
	case q.NoEnd || c.Ends <= c.Starts:
		c.Ends = 0
	}
	c.Message = *cmp.Or(q.Message, &c.Message)
	return c, nil
}

// startOf returns the new start of a closure, in Unix microseconds.
func (q *CloseRequest) startOf(c maintenance.Closure, now time.Time) (int64, error) {
	afterGrace := now.UnixMicro() + c.Grace
	isClosed := c.Starts != 0 && c.Starts <= now.UnixMicro()
	switch {
	case isClosed && q.Starts.After(now):
		return 0, invalid("the game is already closed: open it before you plan a closure")
	case isClosed:
		return c.Starts, nil
	case q.Now:
		return min(cmp.Or(c.Starts, afterGrace), afterGrace), nil
	case q.Starts.IsZero():
		return cmp.Or(c.Starts, afterGrace), nil
	case q.Starts.Before(now.Add(-time.Minute)) || q.Starts.After(now.AddDate(1, 0, 0)):
		return 0, invalid("the start has passed, or is over a year away")
	}
	return max(q.Starts.UnixMicro(), now.UnixMicro()), nil
}

func closeGame(c *route.Call, q *CloseRequest) (none route.Empty, _ error) {
	if err := q.check(); err != nil {
		return none, err
	}
	old, err := maintenance.Get(c, c.Calls)
	if err != nil {
		return none, err
	}
	closure, err := q.apply(old.Closure, route.Service[Gates](c).Grace, time.Now())
	if err == nil && q.Testers != nil {
		closure.Testers, err = findTesters(c, *q.Testers)
	}
	if err != nil {
		return none, err
	}
	return none, closure.Store(c, c.Calls)
}

func findTesters(c *route.Call, names []string) (testers []grid.ID, err error) {
	for _, name := range names {
		var x *account.Account
		if id, notID := grid.ParseID(name); notID == nil {
			x, err = accounts(c).Get(c, id)
		} else {
			x, err = accounts(c).Named(c, name)
		}
		if err != nil {
			return nil, fault.New(fault.CodeOf(err), "the tester %.64q: %s", name,
				fault.Of(err).Message)
		}
		testers = append(testers, x.User)
	}
	return testers, nil
}

func openGame(c *route.Call, _ *route.Empty) (route.Empty, error) {
	return route.Empty{}, maintenance.Closure{}.Store(c, c.Calls)
}

// VersionRequest sets the oldest build that may connect. Omitted fields keep their values.
type VersionRequest struct {
	Version *string `json:"version,omitempty" audit:"detail"` // "none" lets all builds in
	URL     *string `json:"url,omitempty" audit:"detail"`     // where players get the update
}

func requireVersion(c *route.Call, q *VersionRequest) (none route.Empty, _ error) {
	isEmpty := q.Version != nil && *q.Version == ""
	if isEmpty || *q == (VersionRequest{}) {
		return none, invalid("give a version, or none to let all builds in")
	}
	old, err := maintenance.Get(c, c.Calls)
	if err != nil {
		return none, err
	}
	m := maintenance.Minimum{Version: *cmp.Or(q.Version, &old.Minimum.Version),
		URL: *cmp.Or(q.URL, &old.Minimum.URL)}
	if m.Version == "none" {
		m = maintenance.Minimum{}
	} else if number := strings.TrimLeft(m.Version, "vV"); number != "" {
		m.Version = number
	}
	return none, m.Store(c, c.Calls)
}
