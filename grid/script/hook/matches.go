package hook

import (
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

func matchViews() []view {
	id, matches := at("match_id", asMatchStream), on(grid.StreamMatch)
	return append(joining(view{0, "MatchJoin", fields(id), matchReply, matches}),
		view{authoritative.KindJoin, "MatchJoin",
			fields(at("match_id", asMatch), at("metadata", asTexts)), matchReply, nil},
		view{session.KindUntrack, "MatchLeave", fields(id), nil, matches},
		view{match.KindSend, "MatchDataSend", fields(id, at("op_code", asNumber(0)),
			at("data", asData), at("presences", asList(asPresence)), at("reliable", asBool)),
			nil, matches},
		view{match.KindList, "ListMatches", fields(at("query", asText), field{},
			at("min_size", asNumber(0)), at("max_size", asNumber(0)), at("limit", asNumber(0)),
			field{}, at("label", maybe(asText)), at("authoritative", maybe(asBool))),
			matchesReply, nil})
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

// asTexts is the codec for a map of strings.
var asTexts = codec{func(in *pack.Cursor) (any, error) {
	t := tree{}
	for n := min(in.Map(), listMax); n > 0 && in.Err() == nil; n-- {
		name := string(in.String())
		t[name] = string(in.String())
	}
	return t, nil
}, func(b []byte, v any) ([]byte, error) {
	t := as[tree](v)
	b = pack.AppendMap(b, len(t))
	for _, name := range slices.Sorted(maps.Keys(t)) {
		b = pack.AppendString(pack.AppendString(b, name), as[string](t[name]))
	}
	return b, nil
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
