package netio

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
)

// edgeObjects returns the number of live, profiled heap objects that the edge has allocated. It leaves out gnet's
// connections, the fake shards and the clients.
func edgeObjects() (n int64) {
	runtime.GC()
	runtime.GC() // the profile lags by one collection
	size, _ := runtime.MemProfile(nil, false)
	records := make([]runtime.MemProfileRecord, size+1000)
	size, _ = runtime.MemProfile(records, false)
	for _, r := range records[:size] {
		var stack strings.Builder
		for frames, more := runtime.CallersFrames(r.Stack()), true; more; {
			var f runtime.Frame
			f, more = frames.Next()
			stack.WriteString(f.Function)
		}
		has := func(name string) bool { return strings.Contains(stack.String(), name) }
		if (has("/netio/internal/") || has("(*events).OnOpen")) && !has("(*fake") {
			n += r.InUseObjects()
		}
	}
	return n
}

// An idle Nakama client with a status and a chat room costs the edge two heap objects: its Conn and its translator.
// Rooms and pools add less than one more.
func TestObjectsOfIdlePlayer(t *testing.T) {
	const players, roomSize = 200, 20
	defer func(rate int) { runtime.MemProfileRate = rate }(runtime.MemProfileRate)
	runtime.MemProfileRate = 1
	s := serve(t, func(o *Options) { o.Detect = detectEnvelopes })
	connect := func(from, to int) {
		for i := from; i < to; i++ {
			s.openEnvelopes("json", fmt.Sprintf("player-%04d", i), fmt.Sprint("room-", i/roomSize))
		}
	}
	connect(0, 2*roomSize) // fills the pools
	before := edgeObjects()
	connect(2*roomSize, 2*roomSize+players)
	each := float64(edgeObjects()-before) / players
	if t.Logf("%.2f objects for each player", each); each < 1.5 || each > 3 {
		t.Error("want about 2")
	}
}
