package broadcast

// crowdMin is the fewest visible presences that a stream needs to be reported in Stats.Crowd.
const crowdMin = 100

// SummariseAbove sets the number of visible presences above which a room's Nakama clients get only
// some of its joins and leaves, as other clients do. Zero means never.
func (f *FanOut) SummariseAbove(presences int) { f.summaryAbove.Store(int64(presences)) }

func (f *FanOut) summarises(x *translated) bool {
	above := f.summaryAbove.Load()
	return above > 0 && int64(x.size) > above
}

// noteSize records the number of visible presences on x, a stream with Nakama clients. The caller
// holds mu.
func (ln *lane) noteSize(x *translated, count int) {
	x.size = count
	if count >= crowdMin {
		ln.mu.crowds[x] = true
	} else {
		delete(ln.mu.crowds, x)
	}
}

// largestCrowd returns the value of Stats.Crowd. The caller holds mu.
func (ln *lane) largestCrowd() (size int) {
	for x := range ln.mu.crowds {
		size = max(size, x.size)
	}
	return size
}
