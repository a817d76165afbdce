package hook

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

func matchViews() []view {
	matches := on(grid.StreamMatch)
	return append(joining(view{name: "MatchJoin", reply: matchReply, when: matches}),
		view{kind: authoritative.KindJoin, name: "MatchJoin", reply: matchReply,
			irregular: byName{"ID": at("match_id", asMatch)}},
		view{kind: session.KindUntrack, name: "MatchLeave", when: matches},
		view{kind: match.KindSend, name: "MatchDataSend", when: matches},
		view{kind: match.KindList, name: "ListMatches", reply: matchesReply})
}

// asMatchStream is the codec for a match's stream key, which hooks see as Nakama's match ID.
var asMatchStream = asStream(func(key []byte) string {
	var id grid.ID
	copy(id[:], key[1:]) // the operation checks the stream kind later
	return match.Name(id)
}, func(name string) (string, bool) {
	id, is := match.ParseName(name)
	return string(match.Key(id)), is && id != grid.ID{}
})

// asMatch is the codec for a match's UUID, which hooks see as Nakama's match ID.
var asMatch = codec{func(in *pack.Cursor) (any, error) {
	id, err := grid.ReadID(in)
	return match.Name(id), err
}, func(b []byte, v any) ([]byte, error) {
	id, is := match.ParseName(as[string](v))
	if !is {
		return b, wrong(v, "the id of a match")
	}
	return pack.AppendBytes(b, id[:]), nil
}}

var matchReply = fromRequest(func(s *served) tree {
	return tree{"match": tree{"match_id": s.asked["match_id"], "self": s.self()}}
})

var matchesReply = replyOf(match.List.Decode, func(_ *served, r *directory.Page) tree {
	return tree{"matches": each(r.Entries, func(e *directory.Entry) tree {
		if e.Rate == 0 {
			return treeOf(nakama.NewMatch(e), "authoritative", "tick_rate")
		}
		return treeOf(nakama.NewMatch(e))
	})}
})
