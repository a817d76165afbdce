package hook

import (
	"cmp"

	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/tournament"
)

// tournamentViews maps tournament operations to Nakama requests. Reading records is not listed,
// because the binary protocol uses the leaderboard operations for that.
func tournamentViews() []view {
	id := at("tournament_id", asText)
	return []view{
		{kind: leaderboard.KindJoin, name: "JoinTournament", fields: fields(id)},
		{leaderboard.KindAttempt, "WriteTournamentRecord", writeOf(id), recordReply, nil},
		{kind: leaderboard.KindWithdraw, name: "DeleteTournamentRecord", fields: fields(id)},
		{tournament.KindList, "ListTournaments", fields(at("category_start", asNumber(0)),
			at("category_end", maybe(asNumber(-1))), at("start_time", asNumber(0)),
			at("end_time", asEnd), at("limit", asNumber(0)), at("cursor", asCursor)),
			tournamentsReply, nil},
	}
}

// asEnd is the codec for the end_time filter of a tournament list. Nakama uses 0 to select
// tournaments that never end, whereas the binary protocol uses 0 for no filter.
var asEnd = codec{func(in *pack.Cursor) (any, error) {
	if n := in.Int(); n != 0 {
		return max(n, 0), nil
	}
	return nil, nil
}, func(b []byte, v any) ([]byte, error) {
	if v == nil {
		return pack.AppendInt(b, 0), nil
	}
	n, err := integer(v)
	return pack.AppendInt(b, cmp.Or(n, tournament.NoEnd)), err
}}

var tournamentsReply = replyOf(tournament.List.Decode, func(_ *served, r *tournament.Page) tree {
	return pageTree("tournaments", r.Next, treesOf(r.Tournaments, nakama.NewTournament))
})
