package broadcast

// crowdMin is the number of visible presences from which a stream counts towards Stats.Crowd.
const crowdMin = 100

// noteSize records the number of visible presences on a stream that has members using another
// protocol. These members receive every join, so large streams are expensive. The stream may be
// nil. The caller holds mu.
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
