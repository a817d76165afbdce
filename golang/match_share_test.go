package golang

import (
	"math"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/share"
	"github.com/thronggrid/throng/grid/share/sharetest"
)

func TestShare(t *testing.T) {
	type unit struct {
		Secret any `json:"-"`
		Target any `json:"target,omitempty"`
	}
	type position struct{ X, Y float32 }
	type ship struct{ position }
	lost := &ship{position{float32(math.Inf(1)), 1}}
	cycle := new(unit)
	cycle.Target = []*unit{nil, cycle}
	for want, value := range map[string]any{
		`{"a":[{}]}`: []unit{{Secret: 1}},
		"a.target[1]: json: unsupported value: encountered a cycle":    cycle,
		`{"a":{"1":{},"7":{"target":null}}}; a.7.target is not finite`: map[int]unit{1: {}, 7: {t.Log, math.NaN()}},
		`{"a":[{"X":null,"Y":1}]}; a[0]`:                               []*ship{lost},
		"a.target: json: unsupported type":                             unit{Target: t.Log},
		"a.target is 9007199254740993, which":                          unit{Target: 1<<53 + 1},
	} {
		got := sharetest.Seen(func(p *share.Parts) error { return p.All("a", reader(value)) })
		if !strings.HasPrefix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	if !math.IsInf(float64(lost.X), 1) {
		t.Errorf("sharing changed the state to %v", lost.X)
	}
}
