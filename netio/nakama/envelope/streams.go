package envelope

import "slices"

// joinedStreams lists the streams that a socket has joined. Most sockets have one or two, for which
// a map would take ten times the memory.
type joinedStreams []joined

// joined is a stream, and the options with which it was joined.
type joined struct {
	key   string
	brief bool // the session's chat messages are not stored
}

func (all joinedStreams) find(key string) (joined, bool) {
	for _, j := range all {
		if j.key == key {
			return j, true
		}
	}
	return joined{}, false
}

func (all *joinedStreams) put(j joined) {
	all.remove(j.key)
	*all = append(*all, j)
}

func (all *joinedStreams) remove(key string) {
	*all = slices.DeleteFunc(*all, func(j joined) bool { return j.key == key })
}
