package cluster

import (
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/host"
)

// On slow disks, electing a meta leader can take longer than DeadAfter. Nobody is declared dead
// meanwhile, because a leader counts a node's silence only while it serves and holds its lease
// without a gap. Proof of such a gap is therefore as good as an acknowledged heartbeat.

// vacancyReply is a meta voter's host.Vacancy.
//
//codec:generate append=.append decode=.decode
type vacancyReply struct {
	lasted     int64 // in µs
	configured uint64
}

func (n *Node) takeVacancy(answer func([]byte)) {
	v := n.host.Vacancy(host.MetaGroup)
	r := vacancyReply{lasted: v.Lasted.Microseconds(), configured: v.Configured}
	answer(done(r.append(nil)))
}

// askVoters keeps this node alive while the meta leader that it knows does not answer. Either
// another voter leads, which a replica that waits for its disk learns late, or none does.
func (n *Node) askVoters() {
	own := n.host.Vacancy(host.MetaGroup)
	sent := n.clock.Micros()
	heartbeat := n.heartbeatMessage()
	var vacant atomic.Int32
	for _, voter := range own.Voters {
		n.callFor(voter, heartbeat, func(body []byte) { n.takeHeartbeatReply(body, sent) })
		n.callFor(voter, appendSubject(nil, aboutVacancy, 0), func(body []byte) {
			if !confirmsVacancy(body, own, micros(n.clock.Micros()-sent)) {
				return
			}
			majority := 2*int(vacant.Add(1)) > len(own.Voters)
			// After a longer silence, this node may have been declared dead before the gap.
			if majority && n.silence() <= n.options.DeadAfter/2 {
				n.liveness.confirm(sent - own.Lease.Microseconds())
			}
		})
	}
}

// confirmsVacancy reports whether a voter had no serving leader for one lease before it was asked.
func confirmsVacancy(body []byte, own host.Vacancy, roundTrip time.Duration) bool {
	var r vacancyReply
	if r.decode(new(pack.NewCursor(body))) != nil {
		return false
	}
	return r.configured == own.Configured && micros(r.lasted) >= own.Lease+roundTrip
}

// callFor sends a message to a node, and passes on the reply only if it reports success.
func (n *Node) callFor(to uint32, message []byte, succeeded func(body []byte)) {
	n.call(to, message, func(answer []byte, err error) {
		if err != nil {
			return
		}
		body, _, redirected, err := answerOf(answer)
		if err == nil && !redirected {
			succeeded(body)
		}
	})
}
