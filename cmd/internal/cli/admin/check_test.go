package admin

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin"
)

// In Nagios format a usage error must not exit with 2, which means CRITICAL.
func TestPluginWithAWrongFlag(t *testing.T) {
	for line, want := range map[string]int{"check --format nagios --nope": 3, "check --format nagios --http-addr x": 3,
		"check --format json --http-addr x": exit.Usage, "check --format xml": exit.Usage} {
		cmd := New()
		var out bytes.Buffer
		cmd.SetOut(&out)
		cmd.SilenceErrors, cmd.SilenceUsage = true, true
		cmd.SetArgs(strings.Fields(line))
		got, says := exit.Code(cmd.Execute()), strings.HasPrefix(out.String(), "THRONG UNKNOWN - ")
		if got != want || says != (want == 3) {
			t.Errorf("%s: exit code %d, %q, want %d", line, got, out.String(), want)
		}
	}
}

// Each health check takes the status of its most severe problem, in every output format.
func TestVerdict(t *testing.T) {
	c := &admin.Cluster{Status: admin.StatusCritical,
		Problems: []admin.Problem{{Status: admin.StatusCritical, Check: "leaders"},
			{Status: admin.StatusDegraded, Check: "nodes"}, {Status: admin.StatusDegraded, Check: "replicas"}},
		Counts: admin.Counts{Slots: 4096, Served: 2048, Wanted: 6, Present: 4},
		Shards: []admin.ClusterShard{{Replicas: []admin.ClusterReplica{{Lag: 7}, {Lag: 3}}}}}
	v := verdictOf(c, true)
	for format, x := range map[string]struct {
		write func(*verdict, *bytes.Buffer) error
		want  []string
	}{
		"table": {func(v *verdict, b *bytes.Buffer) error { return v.table(b) },
			[]string{"slots     critical  2048 of 4096 are served", "replicas  degraded  4 of 6",
				"lag       ok        at most 7 entries", "capacity  ok"}},
		"nagios": {func(v *verdict, b *bytes.Buffer) error { return v.nagios(b) },
			[]string{"THRONG CRITICAL - slots: 2048 of 4096", " | slots=2048 replicas=4 lag=7 digests=0 room=0\n"}},
		"prometheus": {func(v *verdict, b *bytes.Buffer) error { return v.prometheus(b) },
			[]string{"# TYPE throng_check_status gauge\n", `throng_check_status{check="slots"} 2`,
				`throng_check_value{check="replicas"} 4`, `throng_check_want{check="replicas"} 6`}},
	} {
		var b bytes.Buffer
		if err := x.write(v, &b); err != nil {
			t.Fatal(err)
		}
		for _, want := range x.want {
			if !strings.Contains(b.String(), want) {
				t.Errorf("%s lacks %q:\n%s", format, want, b.String())
			}
		}
	}
	single := verdictOf(&admin.Cluster{Status: admin.StatusOK, Problems: []admin.Problem{
		{Status: admin.StatusWarning, Check: "copies", Text: "one copy only"}}}, false)
	if at := single.Checks[1]; at.Status != admin.StatusWarning || !strings.Contains(at.Text, "one copy only") ||
		single.code() != 0 {
		t.Errorf("a cluster whose shards have one copy: %+v", single)
	}
	var b bytes.Buffer
	var again verdict
	if err := errors.Join(v.json(&b), json.Unmarshal(b.Bytes(), &again)); err != nil || len(again.Checks) != 5 {
		t.Errorf("%+v, %v", again, err)
	}
	for want, of := range map[int]func() error{
		0: func() error { return nagiosError(&verdict{Status: admin.StatusOK}, nil, &b) },
		2: func() error { return nagiosError(v, nil, &b) },
		3: func() error { return nagiosError(nil, errors.New("a | b\n<p>c"), &b) },
	} {
		if got := exit.Code(of()); got != want {
			t.Errorf("a plugin ends with exit code %d, want %d", got, want)
		}
	}
	if !strings.Contains(b.String(), "THRONG UNKNOWN - a / b <p>c\n") {
		t.Errorf("%s", b.String())
	}
}

// A damaged replica has no digest, so waiting for one would hide the cause.
func TestDamageEndsTheWaitForDigests(t *testing.T) {
	c := &admin.Cluster{Problems: []admin.Problem{{Check: "nodes", Text: "a node is down"}}}
	if err := checkDamage(c); err != nil {
		t.Errorf("without damage: %v", err)
	}
	c.Problems = append(c.Problems, admin.Problem{Check: "damage", Text: "bad checksum"})
	err := checkDamage(c)
	if !errors.Is(err, errDamaged) || !strings.Contains(err.Error(), "bad checksum") {
		t.Errorf("with damage: %v", err)
	}
}
