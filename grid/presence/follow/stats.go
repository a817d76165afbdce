package follow

import "github.com/thronggrid/throng/grid/core/metrics"

// Stats holds a Tracker's sizes and counters.
type Stats struct {
	Followers int    // connections that follow somebody
	Follows   int    // pairs of a connection and a user that it follows
	Users     int    // cached users, counted in each partition that has them
	Mirrored  int64  // bytes in the copy of other nodes' statuses
	Rate      int    // pushes received in the last full second, even about unfollowed users
	Skipped   uint64 // pushes dropped under load; the affected statuses are fetched again

	// MirrorNeeds is the size that the copy would have if every slot were like its fullest.
	MirrorNeeds int64
}

// Metrics adds the sizes and counters to r.
func (s *Stats) Metrics(r *metrics.Registry) {
	r.Gauge("throng_status_change_rate", "Status changes of the whole cluster in the last "+
		"second; on a single node, 0 until a socket follows.", s.Rate)
	r.Gauge("throng_following_sockets", "Realtime sockets that follow at least one user.",
		s.Followers)
	r.Gauge("throng_follows", "Follows that this node holds for realtime sockets.", s.Follows)
	r.Gauge("throng_followed_users", "Users whose status this node caches for followers, "+
		"counted once for every eight cores.", s.Users)
	r.Gauge("throng_status_mirror_bytes", "Encoded size of this node's copy of the statuses "+
		"that other nodes store.", s.Mirrored)
	r.Counter("throng_status_pushes_skipped_total", "Pushes to followers skipped in a burst or "+
		"overload; the last status still arrives.", s.Skipped)
}

// Stats returns recent sizes and counters.
func (t *Tracker) Stats() (s Stats) {
	for _, p := range t.partitions {
		p.addStats(&s)
	}
	if m := t.mirror.Load(); m != nil {
		m.addStats(&s)
	}
	return s
}
