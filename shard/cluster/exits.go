package cluster

import (
	"maps"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// A node that has exited or gone silent looks the same as a broken link to it. Such a suspect
// therefore counts as exited only once a majority has tried it, and nobody has found it serving
// players.

// exits tracks the suspects, until they connect again or the cluster declares them dead.
type exits struct {
	fences atomic.Pointer[grid.Fences] // of the suspects that have exited

	mu       sync.Mutex
	suspects map[uint32]*suspect
}

type suspect struct {
	origin    grid.Origin
	hasExited bool

	// The latest inquiry.
	awaited   int  // witnesses that have yet to answer
	agreeing  int  // nodes that cannot find it serving, including this one
	isServing bool // a witness has found it so
}

// Exited returns the nodes that no longer serve players, but have not been declared dead yet. For
// each such node, the result holds the lowest incarnation that may be alive, which is one above the
// lost incarnation. The call is cheap and safe for concurrent use.
func (n *Node) Exited() grid.Fences {
	if f := n.exits.fences.Load(); f != nil {
		return *f
	}
	return nil
}

// noteExit handles a change of a connection. One that was merely closed makes no suspect, because
// its node is probably about to connect again.
func (n *Node) noteExit(e peer.Event) {
	x := &n.exits
	isLost := e.State == peer.Gone || e.Silent
	x.mu.Lock()
	known := x.suspects[e.Node.Node()]
	isNew := known == nil || known.origin != e.Node
	if e.State == peer.Up {
		delete(x.suspects, e.Node.Node())
		x.publish()
	} else if isLost && isNew {
		x.suspects[e.Node.Node()] = &suspect{origin: e.Node}
	}
	x.mu.Unlock()
	if isLost {
		n.checkSuspects()
	}
}

// checkSuspects asks the connected nodes about each suspect. Each round of keepJudging repeats
// that, because a suspect may stop or resume its service while its link stays broken.
func (n *Node) checkSuspects() {
	t := n.meta.Topology()
	witnesses := n.connections.connected()
	for _, s := range n.exits.beginInquiries(t, len(witnesses)) {
		for _, witness := range witnesses {
			question := appendSubject(nil, aboutSuspect, 1)
			question = pack.AppendUint(question, uint64(s.origin.Node()))
			n.call(witness, question, func(answer []byte, err error) {
				isServing, err := readTestimony(answer, err)
				n.exits.takeTestimony(t, s, isServing, err)
			})
		}
	}
}

// beginInquiries forgets the suspects that are dead by now. It returns the others, unless they are
// waiting for answers.
func (x *exits) beginInquiries(t *meta.Topology, witnesses int) (begun []*suspect) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if len(x.suspects) == 0 {
		return nil
	}
	maps.DeleteFunc(x.suspects, func(node uint32, s *suspect) bool {
		at := t.Node(node)
		return at == nil || at.State != meta.Live || at.Incarnation > s.origin.Incarnation()
	})
	for _, s := range x.suspects {
		if s.awaited > 0 {
			continue
		}
		if witnesses == 0 {
			s.hasExited = false // this node is isolated
			continue
		}
		s.awaited = witnesses
		s.agreeing = 1
		s.isServing = false
		begun = append(begun, s)
	}
	x.publish()
	return begun
}

// takeTestimony counts a witness's answer, and decides after the last one.
func (x *exits) takeTestimony(t *meta.Topology, s *suspect, isServing bool, err error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if isServing {
		s.isServing = true
	} else if err == nil {
		s.agreeing++
	}
	s.awaited--
	if s.awaited > 0 {
		return
	}
	live := 0
	for i := range t.Nodes {
		if t.Nodes[i].State == meta.Live {
			live++
		}
	}
	s.hasExited = !s.isServing && 2*s.agreeing > live
	x.publish()
}

// publish updates the fences. The caller holds mu.
func (x *exits) publish() {
	var fences grid.Fences
	for _, s := range x.suspects {
		if s.hasExited {
			fences = fences.With(s.origin + 1)
		}
	}
	x.fences.Store(&fences)
}

// takeSuspect tells another node whether its suspect serves players. It asks the suspect, because
// this node may not have noticed a failure yet.
func (n *Node) takeSuspect(node uint32, answer func([]byte)) {
	n.call(node, appendSubject(nil, aboutFitness, 0), func(body []byte, err error) {
		m, err := readFitness(body, err)
		isServing := err == nil && len(m.Reports) > 0 && m.Reports[0].Serving
		answer(done(pack.AppendBool(nil, isServing)))
	})
}

// readTestimony decodes the outcome of a call with aboutSuspect.
func readTestimony(answer []byte, err error) (isServing bool, _ error) {
	if err != nil {
		return false, err
	}
	body, _, _, err := answerOf(answer)
	if err != nil {
		return false, err
	}
	in := pack.NewCursor(body)
	isServing = in.Bool()
	return isServing, in.Err()
}
