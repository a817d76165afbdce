package demo_test

import (
	"context"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/demo"
	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/process/program"
)

func TestMain(m *testing.M) { program.Main(m) }

// The demo verifies all writes, on its own server and on an external one, and leaves no files behind.
func TestSmallRun(t *testing.T) {
	t.Parallel()
	for _, running := range []bool{false, true} {
		o := demo.Defaults()
		ctx, quit := context.WithCancel(t.Context())
		defer quit()
		frames := 0
		var drawn time.Duration
		var messages, scores, pushes float64
		o.Bots, o.Seconds, o.Every, o.Server.Own = 25, 60, 100*time.Millisecond, small.Config(t).Own
		if running {
			dir := t.TempDir()
			o.Server.Addr, o.Server.ServerKeyFile = program.Serve(t, dir), dir+"/server.key"
		}
		o.Draw = func(f demo.Frame) {
			if frames++; f.Sessions != o.Bots || f.SDKs != o.Bots/3 || f.Addr == "" || (f.KeyFile == "") != running {
				t.Errorf("frame %d: %+v", frames, f)
			}
			seconds := (f.Elapsed - drawn).Seconds()
			messages, scores, pushes = messages+f.Messages*seconds, scores+f.Scores*seconds, pushes+f.Pushes*seconds
			// Each bot may still send one message whose pushes arrive too late to be counted.
			if drawn = f.Elapsed; frames >= 2 && messages > 0 && scores > 0 && pushes > messages+float64(o.Bots) {
				quit()
			}
		}
		s, err := demo.Run(ctx, o)
		if err != nil || len(s.Wrong) > 0 || s.Unknown > 0 {
			t.Fatalf("%+v, %v", s, err)
		}
		if frames < 2 || s.Messages == 0 || s.MessagesRead != s.Messages || s.PointsRead != s.PointsAcked ||
			s.PointsRead == 0 || s.Pushes < s.Messages {
			t.Errorf("%d frames, %+v", frames, s)
		}
	}
}

// Killing and restarting a node by key press loses no acknowledged write.
func TestSmallCluster(t *testing.T) {
	t.Parallel()
	o := demo.Defaults()
	ctx, quit := context.WithCancel(t.Context())
	defer quit()
	keys := make(chan int, 1)
	o.Toggle = keys
	o.Bots, o.Nodes, o.Every, o.Server.Own = 25, 3, 100*time.Millisecond, small.Config(t).Own
	steps := []struct {
		state demo.State
		do    func()
	}{{demo.Serves, func() { keys <- 2 }}, {demo.Down, func() { keys <- 2 }}, {demo.Serves, quit}}
	acted := 0.0
	o.Draw = func(f demo.Frame) {
		acted += f.Messages + f.Scores
		if len(steps) > 0 && f.Nodes[1].State == steps[0].state && acted > 0 {
			steps[0].do()
			steps, acted = steps[1:], 0
		}
	}
	s, err := demo.Run(ctx, o)
	if err != nil || len(s.Wrong) > 0 || s.Lost > 0 || s.Kills != 1 || len(steps) > 0 {
		t.Fatalf("%+v, %v; %d steps are left", s, err, len(steps))
	}
	if s.Messages == 0 || s.MessagesRead+s.MessagesGone != s.Messages || s.PointsRead < s.PointsAcked {
		t.Errorf("%+v", s)
	}
}
