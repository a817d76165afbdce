package broadcast

import (
	"testing"
	"testing/synctest"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// With two active broadcasts, writing to manyMembers connections takes more than one loop iteration.
const manyMembers = writesTurn/2 + 10

// Clients join, leave, stall and fail at random. Each member must get every push in order, or be notified of the loss
// (KindMissed). A sender must not be acknowledged before its message is accounted for in one of these ways.
func TestWriteBroadcasts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// Wrap t to hide its Deadline method from package rapid. That deadline is in real time, but this test uses a
		// fake clock.
		rapid.Check(struct{ rapid.TB }{t}, func(t *rapid.T) {
			a := newAudience(t, 2)
			defer a.close()
			for _, l := range a.loops {
				for range manyMembers {
					a.connect(l, 0)
				}
				for range 8 {
					a.connect(l, 0, 1, 2, 3, 4, 5, 6)
				}
			}
			for range 3 {
				t.Repeat(a.acts())
				for _, c := range a.clients {
					c.unread = 0
				}
				a.settle()
			}
		})
	})
}

// acts returns the random actions for the model test.
func (a *audience) acts() map[string]func(*rapid.T) {
	stream := rapid.IntRange(0, audienceStreams-1)
	size := rapid.SampledFrom([]int{0, 0, 0, 30_000})
	who := func(t *rapid.T) *client {
		return a.clients[rapid.IntRange(0, len(a.clients)-1).Draw(t, "client")]
	}
	few := func(t *rapid.T) *client { // picks a client that is on many streams
		c := rapid.IntRange(0, 15).Draw(t, "client")
		return a.clients[(1+c/8)*(manyMembers+8)-1-c%8]
	}
	turn := func(t *rapid.T) { a.turn(a.loops[rapid.IntRange(0, 1).Draw(t, "loop")]) }
	return map[string]func(*rapid.T){
		"": func(*rapid.T) { a.checkBroadcasts() },
		"publish": func(t *rapid.T) {
			for range rapid.IntRange(1, 6).Draw(t, "times") {
				a.publish(stream.Draw(t, "stream"), size.Draw(t, "size"))
			}
		},
		"entry": func(t *rapid.T) {
			a.fan.HandlePushes(a.entry(stream.Draw(t, "stream"), size.Draw(t, "size")))
		},
		"burst": func(t *rapid.T) {
			n := stream.Draw(t, "stream")
			for range rapid.IntRange(1, 5).Draw(t, "times") {
				a.publish(n, 30_000)
			}
		},
		"say":   func(t *rapid.T) { few(t).say(stream.Draw(t, "stream"), size.Draw(t, "size"), nil) },
		"say 0": func(t *rapid.T) { who(t).say(0, size.Draw(t, "size"), nil) },
		"tell": func(t *rapid.T) {
			c := few(t)
			to := grid.AllBut(nil, c.k.Session)
			if rapid.Bool().Draw(t, "only a few") {
				to = grid.Only(nil, few(t).k.Session, who(t).k.Session)
			}
			for range rapid.IntRange(1, 4).Draw(t, "times") {
				c.say(stream.Draw(t, "stream"), size.Draw(t, "size"), to)
			}
		},
		"turn":    turn,
		"another": turn,
		"rest":    func(*rapid.T) { a.rest() },
		"join":    func(t *rapid.T) { who(t).join(stream.Draw(t, "stream")) },
		"leave":   func(t *rapid.T) { few(t).leave(stream.Draw(t, "stream")) },
		"full":    func(*rapid.T) { a.full() },
		"read":    func(t *rapid.T) { few(t).unread = 0 },
		"choke":   func(t *rapid.T) { few(t).choke() },
		"end": func(t *rapid.T) {
			c := who(t)
			if rapid.Bool().Draw(t, "of many streams") {
				c = few(t)
			}
			switch rapid.IntRange(0, 2).Draw(t, "how") {
			case 0:
				c.end()
			case 1:
				c.broken = true
			default:
				c.fault = true
			}
		},
	}
}

// A small broadcast's memory must not be reused until it has reached all its recipients, even those still waiting for
// an earlier, larger broadcast.
func TestSmallBroadcastOverBeforeLarge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAudience(t, 1)
		defer a.close()
		for range manyMembers {
			a.connect(a.loops[0], 0)
		}
		a.connect(a.loops[0], 0, 1)
		a.connect(a.loops[0], 2)
		for range ActiveMax - 1 {
			for stream := range 3 {
				a.publish(stream, 0)
				a.rest()
			}
			a.turn(a.loops[0])
			a.rest()
		}
		a.settle()
	})
}

// A panic while writing to one connection does not lose other connections' pushes or repeat a finished broadcast.
func TestFaultInABroadcast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAudience(t, 1)
		defer a.close()
		first, second, third := a.connect(a.loops[0], 1), a.connect(a.loops[0], 2), a.connect(a.loops[0], 2)
		for stream := range 3 {
			a.publish(stream, 0)
			a.rest()
		}
		second.fault = true
		a.turn(a.loops[0])
		if first.streams[1].heard != 1 || second.streams[2].heard != 0 || third.streams[2].heard != 0 {
			t.Fatal("the fault was not between two broadcasts")
		}
		a.settle()
		if third.streams[2].heard != 1 || second.k.State == conns.Open {
			t.Error("the one behind the fault heard nothing, or the connection stayed")
		}
	})
}

// The writes per loop iteration are limited, and are divided equally among the active broadcasts.
func TestTurnOfSeveralBroadcasts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAudience(t, 1)
		defer a.close()
		for stream := range 2 {
			for range writesTurn + 1 {
				a.connect(a.loops[0], stream)
			}
			a.publish(stream, 0)
			a.rest()
		}
		a.turn(a.loops[0])
		var heard [2]int
		for _, c := range a.clients {
			heard[0] += c.streams[0].heard
			heard[1] += c.streams[1].heard
		}
		if heard != [2]int{writesTurn / 2, writesTurn / 2} {
			t.Errorf("a turn wrote to %v members", heard)
		}
		a.settle()
	})
}
