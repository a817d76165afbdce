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
	cycle := new(unit)
	cycle.Target = []*unit{nil, cycle}
	for want, value := range map[string]any{
		`{"a":[{}]}`: []unit{{Secret: 1}},
		"a.target[1]: json: unsupported value: encountered a cycle": cycle,
		"a.7.target: json: unsupported value: NaN":                  map[int]unit{1: {}, 7: {t.Log, math.NaN()}},
		"a.target is 9007199254740993, which":                       unit{Target: 1<<53 + 1},
	} {
		got := sharetest.Seen(func(p *share.Parts) error { return p.All("a", reader(value)) })
		if !strings.HasPrefix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
