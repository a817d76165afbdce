package mesh

import (
	"fmt"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/peer"
)

// textBytesMax is the maximum length of the text that explains a refused connection.
const textBytesMax = 400

var _ peer.Refusals = (*Mesh)(nil)

// Refusal implements peer.Refusals.
func (m *Mesh) Refusal(number uint32) *peer.Refusal {
	n := (*m.nodes.Load())[number]
	if n == nil {
		return nil
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	r, _ := n.mu.why.(*peer.Refusal)
	return r
}

// quiet reports whether a connection was refused for a routine reason that need not be logged.
func quiet(r *peer.Refusal) bool {
	return r.Reason == peer.Crossed || r.Reason == peer.Itself || r.Reason == peer.NotReady
}

// earlyMax is how long connections must keep being refused for a transient reason before that is
// logged. Such failures are normal just after a node joins and while a process exits.
const earlyMax = 5 * time.Second

// premature reports whether it is too early to log a connection that was refused for a transient
// reason. *since holds the time of the first such failure in µs. If *since is zero, premature sets
// it to now.
func premature(r *peer.Refusal, since *int64, now int64) bool {
	if r.Reason != peer.UnknownNode && r.Reason != peer.NoNode {
		return false
	}
	if *since == 0 {
		*since = now
	}
	return now-*since < earlyMax.Microseconds()
}

// reasons is a bit set of reasons for refusing a connection.
type reasons uint32

// add inserts r into the set, and reports whether r is new.
func (s *reasons) add(r peer.Reason) bool {
	fresh := *s&(1<<r) == 0
	*s |= 1 << r
	return fresh
}

func refuse(reason peer.Reason, format string, args ...any) *peer.Refusal {
	text := fmt.Sprintf(format, args...)
	text = strings.ToValidUTF8(text[:min(len(text), textBytesMax)], "")
	return &peer.Refusal{Reason: reason, Text: text}
}

// checkCompatible returns the reason to refuse an authenticated peer, or nil if the peer is
// compatible.
func (m *Mesh) checkCompatible(g *handshake) *peer.Refusal {
	us, them := &g.us, &g.them
	var none grid.ID
	joining := us.purpose == forAsk && (us.number == 0 || them.number == 0)
	switch {
	case us.instance == them.instance:
		return itself()
	case !joining && us.cluster == none && them.cluster != none:
		return notJoined(us)
	case !joining && them.cluster == none && us.cluster != none:
		// It may have lost its disk. BadCluster's advice could then destroy the last good copy.
		return notJoined(them)
	case us.cluster != them.cluster && !(joining && (us.cluster == none || them.cluster == none)):
		return refuse(peer.BadCluster, "node %d belongs to cluster %v and node %d to %v: correct "+
			"`join`, or keep the misplaced node's data directory aside and give it an empty one",
			us.number, us.cluster, them.number, them.cluster)
	case us.number != 0 && us.number == them.number && us.incarnation == them.incarnation:
		return twin(us)
	case us.number != 0 && us.number == them.number:
		return refuse(peer.DuplicateNode,
			"two processes say that they are node %d, incarnations %d "+
				"and %d: stop one, and never start two nodes from copies of one data directory",
			us.number, us.incarnation, them.incarnation)
	case them.levelMax < m.o.LevelMin:
		return tooOld(them, m.o.LevelMin)
	case !m.mayCarryMessages(g):
		return plainTextRefused(them)
	case !clock.Agree(g.offset, g.roundTrip/2):
		return refuse(peer.BadClock, "the clocks of node %d and node %d are %v apart, at most %v "+
			"are allowed: synchronize them with NTP or chrony", us.number, them.number,
			g.offset.Abs().Round(time.Millisecond), clock.OffsetMax)
	}
	return nil
}

func tooOld(h *hello, level uint64) *peer.Refusal {
	return refuse(peer.BadLevel, "the node at %.100s runs a release of feature level %d, which "+
		"cannot share a cluster with this one (level %d or later): stop all nodes that run the "+
		"old release, and start them with the new binary, which backs up and migrates their data",
		h.address, h.levelMax, level)
}

func twin(h *hello) *peer.Refusal {
	return refuse(peer.DuplicateNode,
		"two processes say that they are node %d, incarnation %d: stop "+
			"one, and never start two nodes from copies of one data directory; if only one is "+
			"running, its disk has gone back in time, and it catches up by itself",
		h.number, h.incarnation)
}

func unknown(h *hello) *peer.Refusal {
	return refuse(peer.UnknownNode, "node %d at %s is not in the topology: it was removed, or has "+
		"not joined yet; to bring it back, start it with `join` and an empty data directory",
		h.number, h.address)
}

func wrongNode(want uint32, h *hello) *peer.Refusal {
	return refuse(peer.WrongNode, "the address of node %d is answered by node %d: this is "+
		"normal if that node replaces it; otherwise check `advertise_peer_addr` on both",
		want, h.number)
}

func wrongSecret() *peer.Refusal {
	return refuse(peer.BadSecret, "the cluster secrets differ: give all nodes the same "+
		"`cluster_secret_file`, or use certificates and omit it on all nodes")
}

func stale(h *hello, seen uint64) *peer.Refusal {
	return refuse(peer.StaleNode, "node %d has incarnation %d, but incarnation %d was already "+
		"seen: its data directory is an old copy; keep it running, and it catches up by itself",
		h.number, h.incarnation, seen)
}

func leftBehind(h *hello) *peer.Refusal {
	return refuse(peer.LeftBehind, "the cluster was recovered by force without node %d: its data "+
		"directory is out of date; keep it aside, and join again with an empty one", h.number)
}

func notReady(h *hello) *peer.Refusal {
	return refuse(peer.NotReady, "node %d has just started, and knows no other nodes yet", h.number)
}

func notJoined(h *hello) *peer.Refusal {
	return refuse(peer.NotJoined, "the node at %s is not part of a cluster yet: a new cluster "+
		"needs `bootstrap` on the node that advertises the first address in `join`", h.address)
}
