package nakama

import (
	"bytes"
	"encoding/xml"
	"errors"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

func TestDeliveries(t *testing.T) {
	group := make([]*member, 3)
	for i, id := range []string{"a", "b", "c"} {
		group[i] = &member{account: &account{id: id}, group: group, done: make(chan struct{}, 1)}
	}
	group[0].pending.Store(2)
	for _, c := range []struct {
		name, from  string
		to, n, done int
		want        error
	}{
		{"from a stranger", "x", 1, 1, 0, errWrong},
		{"to the sender", "a", 0, 1, 0, errWrong},
		{"after a gap", "a", 1, 2, 0, errWrong},
		{"first delivery", "a", 1, 1, 0, nil},
		{"duplicate", "a", 1, 1, 0, errWrong},
		{"last delivery", "a", 2, 1, 1, nil},
		{"never sent", "a", 2, 2, 1, errWrong},
	} {
		data := message{}.text(2, string(message{}.text(1, c.from))).text(4, content(c.n))
		err := group[c.to].handle(message{}.text(matchData, string(data)))
		if !errors.Is(err, c.want) || len(group[0].done) != c.done {
			t.Errorf("%s: %v, %d operations done", c.name, err, len(group[0].done))
		}
	}
}

func TestSummary(t *testing.T) {
	b := &run{Options: new(Defaults()), r: &runner.Runner{Report: report.New("nakama")}}
	b.r.Config.Progress = t.Output()
	b.newServer(Nakama, "")
	b.newServer(Embedded, "")
	for _, w := range workloads() {
		// One row doubles the mean. The JavaScript rows, the social rows and the outlier must not count.
		cpu := 3 * max(1, map[string]float64{"friends": 1 << 12, "echo-js": 99, "join-group": 99}[w.name])
		samples := map[string][]sample{Nakama: {{cpu: cpu}}, Embedded: {{cpu: 1}, {cpu: 50}, {cpu: 1}}}
		b.record(row{workload: w, full: samples, paced: samples})
	}
	program.Must(t, b.summarize())
	if mean := b.r.Targets[0]; math.Abs(mean.Value-6) > 1e-9 || mean.Limit != 8 || mean.Met ||
		!b.r.Targets[1].Met || !b.r.OK {
		t.Errorf("targets %+v, OK %t", b.r.Targets, b.r.OK)
	}
	if !bytes.Contains([]byte(b.Summary), []byte("12288.0× less")) {
		t.Error(b.Summary)
	}
	plot := b.plot()
	b.servers, b.Report = b.servers[1:], t.TempDir()
	program.Must(t, b.summarize())
	if _, err := os.Stat(filepath.Join(b.Report, "cpu.svg")); err == nil {
		t.Error("a run without Nakama wrote cpu.svg")
	}
	if err := xml.Unmarshal(plot, new(struct{})); err != nil ||
		!bytes.Contains(plot, []byte("6.0× less at the fixed rate")) {
		t.Errorf("%v in %s", err, plot)
	}
}

func TestDelayTargets(t *testing.T) {
	b := &run{Options: new(Defaults()), r: &runner.Runner{Report: report.New("nakama")}}
	b.r.Config.Progress, b.DatabaseDelay = t.Output(), time.Millisecond
	b.newServer(Nakama, "")
	b.newServer(Postgres, "")
	for _, w := range workloads() {
		b.record(row{workload: w,
			full:  map[string][]sample{Nakama: {{rate: 100, p50: 1}}, Postgres: {{rate: 150, p50: 9}}},
			paced: map[string][]sample{Nakama: {{rate: 9, p50: 4}}, Postgres: {{rate: 1, p50: 3}}}})
	}
	program.Must(t, b.summarize())
	var missed []string
	for _, target := range b.r.Targets {
		if !target.Met {
			missed = append(missed, strings.TrimSuffix(strings.TrimPrefix(target.ID, "postgres: "), ", rate"))
		}
	}
	const writes = "write score script-lua script-js chat signup notify add-friend new-group join-group"
	if strings.Join(missed, " ") != writes || len(b.r.Targets) != 2*len(workloads()) ||
		!strings.Contains(b.Summary, "3.00 ms      150/s") {
		t.Errorf("targets %+v, summary %s", b.r.Targets, b.Summary)
	}
}

func TestWriteModulesKeepsOtherFiles(t *testing.T) {
	dir := t.TempDir()
	program.Must(t, WriteModules(dir))
	program.Must(t, WriteModules(dir))
	program.Must(t, os.WriteFile(filepath.Join(dir, "index.js"), []byte("// a game"), 0o600))
	if WriteModules(dir) == nil {
		t.Error("a game's module was replaced")
	}
}

func FuzzReplies(f *testing.F) {
	f.Add([]byte(`{"user_id":"a","id":"b"}`))
	f.Add([]byte(message{}.number(1, 7).text(2, "b")))
	f.Fuzz(func(t *testing.T, reply []byte) {
		value, _ := field(reply, "id")
		if len(value) > 0 && !bytes.Contains(reply, append([]byte(`"id":"`), value...)) {
			t.Errorf("field returned %q", value)
		}
		if value := message(reply).get(2); !bytes.Contains(reply, value) {
			t.Errorf("get returned %q", value)
		}
	})
}
