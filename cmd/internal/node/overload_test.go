package node

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/netio"
)

// The overload warning shows how much each counter grew since the previous warning. Nothing is logged if no counter
// grew.
func TestLogOverload(t *testing.T) {
	var out bytes.Buffer
	log := slog.New(slog.NewTextHandler(&out, nil))
	throttled := func(n uint64) telemetry.Totals { return telemetry.Totals{Throttled: n} }
	before := netio.Stats{PushesLost: 10, SlowReaders: 3, Rejected: 5, Displaced: 2, Pushes: 1,
		Totals: throttled(8), Floods: 1}
	for name, c := range map[string]struct {
		now  netio.Stats
		want string
	}{
		"nothing": {netio.Stats{PushesLost: 10, SlowReaders: 3, Rejected: 5, Displaced: 2,
			Pushes: 9, Failures: 4, Throttled: 8, Floods: 1}, ""},
		"pushes": {netio.Stats{PushesLost: 14, SlowReaders: 3, Rejected: 5, Displaced: 2,
			Totals: throttled(8), Floods: 1},
			"pushes_dropped=4 closed_for_not_reading=0 turned_away=0"},
		"readers": {netio.Stats{PushesLost: 10, SlowReaders: 4, Rejected: 5, Displaced: 2,
			Totals: throttled(8), Floods: 1},
			"pushes_dropped=0 closed_for_not_reading=1 turned_away=0"},
		"room": {netio.Stats{PushesLost: 10, SlowReaders: 3, Rejected: 6, Displaced: 4,
			Totals: throttled(8), Floods: 1}, "turned_away=3 requests_throttled=0"},
		"requests": {netio.Stats{PushesLost: 10, SlowReaders: 3, Rejected: 5, Displaced: 2,
			Totals: throttled(15), Floods: 1}, "requests_throttled=7 closed_for_flooding=0"},
		"floods": {netio.Stats{PushesLost: 10, SlowReaders: 3, Rejected: 5, Displaced: 2,
			Totals: throttled(8), Floods: 3, Connections: 7}, "closed_for_flooding=2 connections=7"},
		"late": {netio.Stats{PushesLost: 10, SlowReaders: 3, Rejected: 5, Displaced: 2,
			Totals: throttled(8), Floods: 1, HelloLate: 2}, "limits.hello_timeout=2"},
		"frames": {netio.Stats{PushesLost: 10, SlowReaders: 3, Rejected: 5, Displaced: 2,
			Totals: throttled(8), Floods: 1, BadFrames: 1}, "limits.frame_bytes_max=1"},
	} {
		out.Reset()
		logOverload(log, before, c.now)
		if got := out.String(); !strings.Contains(got, c.want) || (c.want == "") != (got == "") {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
