package config

import (
	"cmp"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
)

// State configures the limits on game data that requests may create. Some limits apply to a total,
// such as the number of boards (see grid.Limit.Of). Totals are counted periodically, so requests
// are rejected only after a count finds that the limit was reached.
type State grid.Limits

// countedMax is the highest allowed setting for a limit on a total, such as boards_max.
const countedMax = 1 << 30

// keys returns a key for each limit that a game feature declares.
func (s *State) keys() (all []Key) {
	for _, l := range slot.Limits() {
		at, least, most := &s[l.Bound], cmp.Or(l.Min, 1), l.Max
		def, zero := cmp.Or(l.Default, l.Max), ""
		if l.Of != "" {
			most, zero = countedMax, "as many as the slots can hold"
			l.Doc += "; counted every second"
		}
		v := whole(at, def, least, most, zero)
		if strings.Contains(l.Doc, "`size`") {
			v.notation = sizes
		} else if strings.Contains(l.Doc, "`time`") {
			v.notation = durations
		}
		all = append(all, Key{Name: l.Key(), Doc: l.Doc, Reloadable: true, value: v})
	}
	return all
}
