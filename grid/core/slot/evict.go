package slot

import "github.com/thronggrid/throng/grid"

// evicting lists the features whose states implement EvictingState, as indexes in features.All.
var evicting = placesOf[grid.EvictingState]()

// Idle returns the commands that evict data unchanged since the given time, and the rows to archive
// first (see grid.EvictingState). It may run concurrently with other reads, but not with Apply.
func (s *Slot) Idle(since int64) (rows []grid.ArchiveRow, evict []grid.Done) {
	for _, i := range evicting {
		r, e := s.at(i).(grid.EvictingState).Idle(s, since)
		rows, evict = append(rows, r...), append(evict, e...)
	}
	return rows, evict
}

// MayBeEvicted implements grid.Channels.
func (s states) MayBeEvicted(key []byte) bool {
	return s.at(channelsAt).(grid.Channels).MayBeEvicted(key)
}
