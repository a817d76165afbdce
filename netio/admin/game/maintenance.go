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

// CloseRequest closes the game, or replaces the details of its closure.
type CloseRequest struct {
	Message string `json:"message,omitempty" audit:"detail"`
	// Starts is when players are refused. By default that is after the grace time.
	Starts time.Time `json:"starts,omitzero" audit:"detail"`
	Ends   time.Time `json:"ends,omitzero" audit:"detail"` // only for the players' information
	// GraceSeconds is how long before Starts the matches are told to end.
	GraceSeconds *int     `json:"grace_seconds,omitempty"`
	Testers      []string `json:"testers,omitempty" audit:"detail"` // user ids or usernames
}

func closeGame(c *route.Call, q *CloseRequest) (none route.Empty, _ error) {
	grace, now := route.Service[Gates](c).Grace, time.Now()
	if s := q.GraceSeconds; s != nil && (*s < 0 || *s > 86_400) {
		return none, invalid("the grace time must be from 0 seconds to a day")
	} else if s != nil {
		grace = time.Duration(*s) * time.Second
	}
	old, err := maintenance.Get(c, c.Calls)
	starts := cmp.Or(q.Starts, now.Add(grace))
	switch was := timeOf(old.Closure.Starts); {
	case err != nil:
		return none, err
	case len(q.Testers) > maintenance.TestersMax:
		return none, invalid("list up to %d testers", maintenance.TestersMax)
	case !was.IsZero() && was.Before(now) && q.Starts.After(now):
		return none, invalid("the game is already closed: open it before you plan a closure")
	case !was.IsZero() && (was.Before(now) || q.Starts.IsZero() && was.Before(starts)):
		starts = was // a new message must not open the game for a moment
	case starts.Before(now.Add(-time.Minute)) || starts.After(now.AddDate(1, 0, 0)):
		return none, invalid("the start has passed, or is over a year away")
	case starts.Before(now):
		starts = now
	}
	closure := maintenance.Closure{Starts: starts.UnixMicro(), Grace: grace.Microseconds(),
		Message: q.Message, Ends: max(q.Ends.UnixMicro(), 0)}
	if !q.Ends.IsZero() && !q.Ends.After(starts) {
		return none, invalid("the expected end must be after the start")
	}
	for _, name := range q.Testers {
		var x *account.Account
		if id, notID := grid.ParseID(name); notID == nil {
			x, err = accounts(c).Get(c, id)
		} else {
			x, err = accounts(c).Named(c, name)
		}
		if err != nil {
			return none, fault.New(fault.CodeOf(err), "the tester %.64q: %s", name,
				fault.Of(err).Message)
		}
		closure.Testers = append(closure.Testers, x.User)
	}
	return none, closure.Store(c, c.Calls)
}

func openGame(c *route.Call, _ *route.Empty) (route.Empty, error) {
	return route.Empty{}, maintenance.Closure{}.Store(c, c.Calls)
}

// VersionRequest sets the oldest build that may connect. Without a version, all may.
type VersionRequest struct {
	Version string `json:"version,omitempty" audit:"detail"`
	URL     string `json:"url,omitempty" audit:"detail"` // where players get the update
}

func requireVersion(c *route.Call, q *VersionRequest) (route.Empty, error) {
	m := maintenance.Minimum(*q)
	if number := strings.TrimLeft(m.Version, "vV"); number != "" {
		m.Version = number
	}
	return route.Empty{}, m.Store(c, c.Calls)
}
