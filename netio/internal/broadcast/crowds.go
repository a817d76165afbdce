package broadcast

// crowdMin is the fewest visible presences that a stream needs to be reported in Stats.Crowd.
const crowdMin = 100

// noteSize records the number of visible presences on x, a stream with Nakama clients. These
// clients are sent every join, so large streams are expensive. If x is nil, noteSize does nothing.
// The caller holds mu.
func (f *FanOut) noteSize(x *translated, count int) {
	if x != nil && count >= crowdMin {
		f.mu.crowds[x] = count
	} else {
		delete(f.mu.crowds, x)
	}
}

// largestCrowd returns the value of Stats.Crowd. The caller holds mu.
func (f *FanOut) largestCrowd() (size int) {
	for _, count := range f.mu.crowds {
		size = max(size, count)
	}
	return size
}
