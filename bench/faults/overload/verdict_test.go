package overload

import (
	"net/http"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

var refusal = failure{status: http.StatusServiceUnavailable, retryAfter: true}

func newBench() *bench {
	return &bench{Runner: &runner.Runner{Report: report.New(name)}, probes: make([]probe, 2)}
}

func TestSlowRefusalsFail(t *testing.T) {
	for took, ok := range map[time.Duration]bool{refusalMillisMax - 1: true, refusalMillisMax + 1: false} {
		b, all := newBench(), new(tally)
		all.add(outcome{request{serial: 1}, took * time.Millisecond, refusal})
		if err := b.checkRefusals(t.Context(), "saves", workload{}, all); err != nil || b.OK != ok {
			t.Errorf("%d ms: %+v, %v", took, b.Checks, err)
		}
	}
}

func TestOneUnservedRequestFails(t *testing.T) {
	for last, least := range map[error]float64{nil: 100, refusal: 50, errBacklog: 50} {
		b, all := newBench(), new(tally)
		for i, err := range []error{nil, nil, nil, last} {
			all.add(outcome{serial: int64(i), err: err})
		}
		if b.checkServed("served", all); b.OK != (last == nil) || b.leastServed(all) != least {
			t.Errorf("%v: %+v, %g%% served", last, b.Checks, b.leastServed(all))
		}
	}
}
