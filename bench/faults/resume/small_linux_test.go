package resume_test

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/faults/resume"
	"github.com/thronggrid/throng/bench/internal/small"
)

func TestSmallRun(t *testing.T) {
	t.Parallel()
	o := resume.Defaults()
	o.Sessions, o.Drops, o.Every, o.Rate = 20, 2, 200*time.Millisecond, 200
	_, m := small.Run(t, o.Run, "there was load")
	const roomSize = 10
	if m["messages given"] != roomSize*m["messages acknowledged"] || m["connections lost"] != 8 ||
		m["sessions resumed"] < 8 || m["messages acknowledged"] == 0 {
		t.Errorf("%+v", m)
	}
}

// Sessions resume on other nodes after losing their sockets, and after losing their node.
func TestSmallCluster(t *testing.T) {
	t.Parallel()
	o := resume.Defaults()
	o.Nodes, o.Sessions, o.Drops, o.Every = 3, 30, 2, 200*time.Millisecond
	o.Rate = 100
	_, m := small.Run(t, o.Run, "there was load")
	if m["connections lost"] <= 6 || m["sessions resumed on another node"] <= 6 || m["messages acknowledged"] == 0 {
		t.Errorf("%+v", m)
	}
}
