package dbhistory

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/durable/sql"
)

// Obstacle is the reason why a node uses none of the servers that it reaches.
type Obstacle int

// The obstacles.
const (
	None       Obstacle = iota
	NoServer            // no host accepts writes
	Foreign             // the server does not have this cluster's database
	InUse               // another node still reaches the chosen server
	Superseded          // the cluster has left the server for one that the URL still lists
	Unanswered          // a live node does not answer, and may be using the chosen server
	TooSoon             // the server has lost data, and the chosen one may yet return
	Minority            // the server has lost data, and most nodes do not favour it
)

const (
	// lossDelay is how long the chosen server must be silent before a node favours one with less
	// data.
	lossDelay = 3 * time.Second
	// If the chosen server may return, the node waits one more second for each lostPerWait seconds
	// that the move would lose.
	lostPerWait = 4
	// noticeTime lets each other node take a step and notice a failure, with one step to spare.
	noticeTime = 2 * Interval
	// agreeTime is lossDelay, and as long again for the other nodes to favour the same server.
	agreeTime = 2 * lossDelay
)

// situation is everything that a node knows when it looks for a server.
type situation struct {
	choice   Choice
	home     home                // where the chosen server may return
	servers  []sql.Server        // the servers that this node reaches
	reports  map[uint32]Report   // from the other nodes
	complete bool                // every live node has reported
	marks    map[uint32]sql.Mark // each node's last known mark
	silence  time.Duration       // since the chosen server last answered this node
}

func isOurs(s sql.Server) bool { return s.Ours }

// chosen returns the chosen server, if this node reaches it.
func (s *situation) chosen() (sql.Server, bool) {
	for _, server := range s.servers {
		if server.Ours && server.ID == s.choice.Server {
			return server, true
		}
	}
	return sql.Server{}, false
}

// successor returns the server that this node favours instead of the chosen one, if any, and what
// prevents the move.
func (s *situation) successor() (sql.Server, Obstacle) {
	var candidates []sql.Server
	for _, server := range s.servers {
		if server.Ours && !s.isSuperseded(server) {
			candidates = append(candidates, server)
		}
	}
	switch {
	case len(s.servers) == 0:
		return sql.Server{}, NoServer
	case !slices.ContainsFunc(s.servers, isOurs):
		return sql.Server{}, Foreign
	case s.count(func(r Report) bool { return r.Reaches }) > 0:
		return sql.Server{}, InUse
	case len(candidates) == 0:
		return sql.Server{}, Superseded
	}
	best := slices.MaxFunc(candidates, s.compare)
	nodes := 1 + len(s.reports)
	inFavour := 1 + s.count(func(r Report) bool { return r.Favours == best.ID })
	hasMajority := 2*inFavour > nodes
	switch {
	case s.losesData(best) && s.silence < s.patience(best):
		return sql.Server{}, TooSoon
	case !s.complete:
		return best, Unanswered
	case s.losesData(best) && !hasMajority: // one wrong URL must not cost data
		return best, Minority
	}
	return best, None
}

// isSuperseded reports whether a server is a former primary, or as old as one. Moving there would
// turn every restart of the present primary into the loss of all its commits.
func (s *situation) isSuperseded(server sql.Server) bool {
	predatesMove := lastChoice(server.Marks) < s.choice.Moved
	return s.isBeside(server) && predatesMove && s.losesData(server)
}

func (s *situation) isBeside(server sql.Server) bool { return s.home.isBeside(server, s.servers) }

// moveTo returns the pending choice that makes a server the successor.
func (s *situation) moveTo(server sql.Server) Choice {
	old := s.choice
	next := Choice{Number: old.Number + 1, Server: server.ID, Host: server.Host, Name: server.Name,
		Moved: old.Moved}
	changesHost := old.Host != "" && old.Host != server.Host
	if changesHost || s.isBeside(server) {
		next.Moved = next.Number
	}
	return next
}

// patience returns how long to wait for the chosen server, rather than lose data. A restart must
// not hand the cluster to a standby that was promoted by mistake last week.
func (s *situation) patience(server sql.Server) time.Duration {
	if !s.isBeside(server) {
		return lossDelay
	}
	lost := time.Duration(max(0, s.lastMarkTime()-server.LastUse)) * time.Microsecond
	return lossDelay + lost/lostPerWait
}

// mayPass reports whether an obstacle is likely to go away within seconds, as in any failover.
func (s *situation) mayPass(o Obstacle) bool {
	switch o {
	case None, Unanswered:
		return true
	case InUse: // the other nodes may not have noticed the failure yet
		return s.silence < noticeTime
	case TooSoon, Minority:
		return s.silence < agreeTime
	}
	return false
}

// losesData reports whether a server is missing one of the nodes' marks. Marks from earlier choices
// do not count, because an earlier move may have lost them.
func (s *situation) losesData(server sql.Server) bool {
	current := lastChoice(s.marks)
	for node, mark := range s.marks {
		if choiceOf(mark) == current && server.Marks[node].Number < mark.Number {
			return true
		}
	}
	return false
}

func (s *situation) lastMarkTime() (at int64) {
	for _, mark := range s.marks {
		at = max(at, mark.At)
	}
	return at
}

func (s *situation) count(is func(Report) bool) (n int) {
	for _, r := range s.reports {
		if is(r) {
			n++
		}
	}
	return n
}

// rank is highest for a standby that was promoted with all data. Whoever promoted it is about to
// stop the old primary, even if that has started again.
func (s *situation) rank(server sql.Server) int {
	switch {
	case s.losesData(server):
		return 0
	case s.isBeside(server):
		return 2
	}
	return 1
}

// compare orders servers by rank, and then by how recently the cluster has used their history.
func (s *situation) compare(a, b sql.Server) int {
	return cmp.Or(
		cmp.Compare(s.rank(a), s.rank(b)),
		cmp.Compare(lastChoice(a.Marks), lastChoice(b.Marks)),
		cmp.Compare(a.LastUse, b.LastUse),
	)
}

// lastChoice returns the highest Choice.Number under which one of the marks was written.
func lastChoice(marks map[uint32]sql.Mark) (number uint64) {
	for _, mark := range marks {
		number = max(number, choiceOf(mark))
	}
	return number
}
