package nk

import (
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
)

// warnOfIgnoredSettings logs the settings in which a request differs from the existing board. As on
// Nakama, the board keeps its settings and the script gets no error.
func (c Call) warnOfIgnoredSettings(r *leaderboard.CreateRequest) {
	const message = "a module's settings for an existing leaderboard or tournament are ignored: " +
		"use a new id, or delete the board and its records with 'throng admin board delete'"
	info, err := try(c, leaderboard.Info, &leaderboard.InfoRequest{Board: r.Board})
	if err != nil {
		c.warn(message, "board", r.Board, "error", err)
	} else if names := differentSettings(r, &info); len(names) > 0 {
		c.warn(message, "board", r.Board, "settings", strings.Join(names, ", "))
	}
}

// differentSettings compares only the settings that a script can choose, so not Keep or Stripes.
func differentSettings(r *leaderboard.CreateRequest, has *leaderboard.InfoReply) (names []string) {
	for name, same := range map[string]bool{
		"authoritative":    r.Authoritative == has.Authoritative,
		"sort order":       r.Sort == has.Sort,
		"operator":         r.Operator == has.Operator,
		"reset schedule":   cron.Normalize(r.Schedule) == cron.Normalize(has.Schedule),
		"metadata":         sameMetadata(r.Metadata, has.Metadata),
		"ranks":            r.Unranked == has.Unranked,
		"tournament rules": sameRules(r.Tournament, has.Tournament),
	} {
		if !same {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// sameMetadata ignores formatting, which differs on a board that was imported from Nakama.
func sameMetadata(a, b string) bool {
	var x, y any
	return a == b || json.Unmarshal([]byte(cmp.Or(a, "{}")), &x) == nil &&
		json.Unmarshal([]byte(cmp.Or(b, "{}")), &y) == nil && reflect.DeepEqual(x, y)
}

func sameRules(requested, has *leaderboard.Rules) bool {
	if requested == nil || has == nil {
		return requested == has
	}
	r := *requested
	r.Start, r.Created = cmp.Or(r.Start, has.Start), has.Created
	return r == *has
}
