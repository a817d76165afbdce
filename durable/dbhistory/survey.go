package dbhistory

import (
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	// surveyEvery is how often a serving node looks for a second primary.
	// A shorter time would report one sooner, but each survey opens a connection to every address.
	surveyEvery = 5 * time.Second
	// A survey that misses a known server visits the hosts up to visitsMax times, and begins no
	// visit after revisitTime.
	visitsMax   = 8
	revisitTime = 3 * time.Second
)

// survey lists the servers that accepted writes on new connections.
type survey struct {
	choice  Choice // the node's choice when the survey began
	servers []sql.Server
}

// keepSurveying looks for a second primary while the node is serving. Otherwise search does that.
func (k *Keeper) keepSurveying(ctx context.Context) {
	for clock.Wait(k.clock, surveyEvery, ctx.Done()) {
		if k.Status().Serving {
			k.surveyed.Store(k.surveyKnown(ctx))
		}
	}
}

// surveyKnown visits the hosts until it has found every server of the previous survey, or gives
// up. A load balancer shows one server to each connection, so with a single visit, a second primary
// would come and go too quickly for an alert.
func (k *Keeper) surveyKnown(ctx context.Context) *survey {
	k.mu.Lock()
	s := &survey{choice: k.state.Choice}
	known := k.servers
	k.mu.Unlock()

	deadline := k.clock.Micros() + revisitTime.Microseconds()
	isMissing := func(server sql.Server) bool { return !hasID(s.servers, server.ID) }
	for range visitsMax {
		s.servers = append(s.servers, k.visitHosts(ctx)...)
		if !slices.ContainsFunc(known, isMissing) || k.clock.Micros() >= deadline {
			break
		}
	}
	return s
}

// surveyNow returns the servers that this node reaches, and records them.
func (k *Keeper) surveyNow(ctx context.Context) []sql.Server {
	s := survey{choice: k.choice()}
	s.servers = k.visitHosts(ctx)
	k.recordSurvey(s)
	return s.servers
}

func (k *Keeper) visitHosts(ctx context.Context) []sql.Server {
	servers, err := k.options.Store.Survey(ctx)
	if err != nil { // normal for a standby, and requests log an outage
		k.log.Debug("a host of the database accepts no writes", "error", err)
	}
	return servers
}

// ErrTwoPrimaries refuses a write that may be lost, because it is not known which server stays.
var ErrTwoPrimaries = &fault.Error{Code: fault.Unavailable, Retry: surveyEvery,
	Message: "the database has two primaries: nothing was stored; retry later"}

// CheckWrite returns ErrTwoPrimaries while the last survey has found a rival of the chosen server.
func (k *Keeper) CheckWrite() error {
	if k.hasRival.Load() {
		return ErrTwoPrimaries
	}
	return nil
}

// isRival reports whether the cluster would move to a server if the chosen one stopped. That
// excludes a primary that the cluster has left, and that the URL only lists beside the chosen one.
func (s *survey) isRival(server sql.Server, h home) bool {
	isFormer := h.isBeside(server, s.servers) && lastChoice(server.Marks) < s.choice.Moved
	return server.Ours && server.ID != s.choice.Server && !isFormer
}

// recordSurvey updates Servers, Hosts, CheckWrite and Status.Replaced.
func (k *Keeper) recordSurvey(s survey) {
	var hosts, addresses []string
	for _, server := range s.servers {
		if server.ID == s.choice.Server {
			hosts = append(hosts, server.Host)
			addresses = append(addresses, server.Address)
		}
	}
	found := len(hosts) > 0
	// The chosen server is also missing if it has no free connection. That alone raises no alarm.
	home := k.home(s.choice)
	replaced := !found && home.hasServer(s.servers)
	hasRival := slices.ContainsFunc(s.servers,
		func(server sql.Server) bool { return s.isRival(server, home) })

	k.mu.Lock()
	defer k.mu.Unlock()
	if k.state.Choice.Server != s.choice.Server { // a slow survey must not undo a move
		return
	}
	k.servers = s.servers
	k.status.Replaced = replaced
	k.hasRival.Store(hasRival && s.choice.Active)
	if found {
		k.hosts = hosts
		k.state.Addresses = addresses // saved with the next marks
	}
}

func hasID(servers []sql.Server, id string) bool {
	return slices.ContainsFunc(servers, func(s sql.Server) bool { return s.ID == id })
}
