package scale

import (
	"context"
	"regexp"
	"strconv"
	"time"

	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
)

// effort is the work of some nodes, either up to a moment or in an interval.
type effort struct {
	seconds   float64
	commands  float64
	pushes    float64 // received by players
	messages  float64 // between nodes; only for an interval
	cpuMillis float64
	// sent has a reading's messages for each pair of nodes. Their sum falls if one is removed.
	sent map[string]float64
}

var sentLine = regexp.MustCompile(`(?m)^throng_peer_messages_sent_total(\{.*\}) (\S+)`)

// readEffort returns the work that the nodes have done so far. Only a run with Kill needs it.
func (b *bench) readEffort(ctx context.Context, nodes []*process.Throng) effort {
	if !b.Kill {
		return effort{}
	}
	e := effort{seconds: time.Since(b.timeline.began).Seconds(), sent: map[string]float64{}}
	e.pushes = float64(sum(b.total.Pushes))
	var processes []*process.Process
	for _, n := range nodes {
		processes = append(processes, n.Process())
		text, err := n.Get(ctx, "/metrics")
		b.Fail(err)
		for _, line := range sentLine.FindAllStringSubmatch(string(text), -1) {
			e.sent[n.Addr+line[1]], err = strconv.ParseFloat(line[2], 64)
			b.Fail(err)
		}
	}
	u, err := population.ReadUsage(processes, nil)
	b.Fail(err)
	b.Fail(u.AddMetrics(ctx, nodes))
	e.commands = u.Counters["throng_entry_commands_sum"]
	e.cpuMillis = 1000 * u.Counters[population.ServerCPU]
	return e
}

func (e effort) since(start effort) effort {
	done := effort{seconds: e.seconds - start.seconds, commands: e.commands - start.commands,
		pushes: e.pushes - start.pushes, cpuMillis: e.cpuMillis - start.cpuMillis}
	for pair, n := range e.sent {
		done.messages += n - start.sent[pair]
	}
	return done
}

// reportReturns records the cost of each player who came back after a kill. Play goes on during the
// recovery, so its ordinary cost for the same length of time is subtracted.
func reportReturns(r *report.Report, recovery, ordinary effort, players int) {
	metric := func(name, unit string, total, usual float64) {
		extra := max(0, total-usual*recovery.seconds/ordinary.seconds)
		name = "after the kill: " + name + " per returning player"
		r.Metric(name, extra/float64(players), unit)
		r.Metric(name+", with ordinary play", total/float64(players), unit)
	}
	metric("commands", "", recovery.commands, ordinary.commands)
	metric("pushes", "", recovery.pushes, ordinary.pushes)
	metric("messages between nodes", "", recovery.messages, ordinary.messages)
	metric("server CPU", "ms", recovery.cpuMillis, ordinary.cpuMillis)
}
