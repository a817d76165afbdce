package hook

import (
	"encoding/json"
	"fmt"
	"maps"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/pack"
)

// The field names of a matchmaker ticket's string and numeric property maps.
const textsAt, numbersAt = "string_properties", "numeric_properties"

// dropStages removes the client's fallback queries (Ticket.Wider) from a matchmaker ticket after a
// before hook has run. Otherwise a fallback query would later replace the query that the hook set
// or checked, which hooks written for Nakama do not expect.
//
// A hook can keep the fallback queries by setting keep_wider. Clients cannot set it, because
// unknown fields are removed before the hook runs.
func dropStages(shown, returned, made any, i *ignored) {
	for _, envelope := range []string{"matchmaker_add", "party_matchmaker_add"} {
		if as[tree](made)[envelope] == nil {
			continue
		}
		of := func(v any) tree { return as[tree](fieldOf(as[tree](v), envelope)) }
		keep := fieldOf(of(returned), "keep_wider")
		if as[bool](keep) {
			continue
		}
		texts := as[tree](of(made)[textsAt])
		before := len(texts)
		maps.DeleteFunc(texts, func(name string, query any) bool {
			return alias.IsStage(name) && as[tree](of(shown)[textsAt])[name] == query
		})
		if len(texts) < before && keep == nil {
			i.noteStages()
		}
	}
}

// checkReals validates a map of numbers and converts its values to float64.
func checkReals(v any) (_ any, err error) {
	t, is := v.(tree)
	if !is {
		return nil, wrong(v, "a table of numbers")
	}
	out := make(tree, len(t))
	for name, value := range t {
		switch n := value.(type) {
		case float64:
			out[name] = n
		case int64:
			out[name] = float64(n)
		case json.Number:
			out[name], err = n.Float64()
		default:
			err = wrong(value, "a number")
		}
		if err != nil {
			return nil, fmt.Errorf("%.32s: %w", name, err)
		}
	}
	if len(out) == 0 {
		return nil, nil
	}
	return out, nil
}

func ticketViews() []view {
	multiple := codec{func(in *pack.Cursor) (any, error) { return max(in.Int(), 1), nil },
		asNumber(0).append}
	add := byName{"Multiple": at("count_multiple", multiple),
		"Properties": ofTicket(readProperties, appendProperties),
		"Patience":   ofTicket(readPatience, appendPatience),
		"Wider":      ofTicket(readWider, appendWider)}
	addParty := maps.Clone(add)
	addParty["Party"] = at("party_id", codec{func(in *pack.Cursor) (any, error) {
		v, err := asID.read(in)
		return as[string](v) + partyEnding, err
	}, func(b []byte, v any) ([]byte, error) {
		name := as[string](v)
		return asID.append(b, name[:max(0, len(name)-len(partyEnding))])
	}})
	return []view{
		{kind: matchmaker.KindAdd, name: "MatchmakerAdd", irregular: add,
			reply: ticketReply("matchmaker_ticket")},
		{kind: matchmaker.KindAddParty, name: "PartyMatchmakerAdd", irregular: addParty,
			reply: ticketReply("party_matchmaker_ticket")},
		{kind: matchmaker.KindRemove, name: "MatchmakerRemove"},
		{kind: matchmaker.KindStats, name: "GetMatchmakerStats", reply: statsReply},
	}
}

// ofTicket maps one field of a binary matchmaker request to entries in the ticket's string or
// numeric properties, where hooks can read and change it.
func ofTicket(
	read func(*pack.Cursor, tree) error, add func([]byte, *matchmaker.Ticket) []byte,
) field {
	return field{func(_ *grid.Caller, in *pack.Cursor, t tree) error { return read(in, t) },
		func(b []byte, _ *grid.Caller, t tree) ([]byte, error) {
			ticket, err := alias.Ticket(mapOf[string](t[textsAt]), mapOf[float64](t[numbersAt]))
			return add(b, &ticket), err
		}}
}

func mapOf[T any](v any) map[string]T {
	all := make(map[string]T)
	for name, value := range as[tree](v) {
		all[name] = as[T](value)
	}
	return all
}

func setProperty(t tree, where, name string, v any) {
	if t[where] == nil {
		t[where] = tree{}
	}
	as[tree](t[where])[name] = v
}

func readProperties(in *pack.Cursor, t tree) error {
	all, err := matchmaker.Properties(string(in.String()))
	for name, v := range all {
		if _, is := v.(string); is {
			setProperty(t, textsAt, name, v)
		} else {
			setProperty(t, numbersAt, name, v)
		}
	}
	return err
}

func appendProperties(b []byte, t *matchmaker.Ticket) []byte {
	return pack.AppendString(b, t.Properties)
}

func readPatience(in *pack.Cursor, t tree) error {
	if ms := in.Int(); ms != 0 {
		setProperty(t, numbersAt, alias.Patience, float64(ms)/1000)
	}
	return nil
}

func appendPatience(b []byte, t *matchmaker.Ticket) []byte {
	return pack.AppendInt(b, t.Patience.Milliseconds())
}

func readWider(in *pack.Cursor, t tree) (err error) {
	for n := in.Array(); n > 0 && err == nil; n-- {
		more := in.Fields(2)
		setProperty(t, textsAt, alias.OfStage(time.Duration(in.Int())*time.Millisecond),
			string(in.String()))
		err = in.End(more)
	}
	return err
}

func appendWider(b []byte, t *matchmaker.Ticket) []byte {
	b = pack.AppendArray(b, len(t.Wider))
	for _, s := range t.Wider {
		b = pack.AppendString(pack.AppendInt(pack.AppendArray(b, 2), s.After.Milliseconds()),
			s.Query)
	}
	return b
}

func ticketReply(name string) replier {
	return fromRequest(func(s *served) tree {
		in := pack.NewCursor(s.request)
		in.Array()
		id, _ := asID.read(&in) // cannot fail, because the request was already served
		return tree{name: tree{"ticket": id, "party_id": s.asked["party_id"]}}
	})
}

var statsReply = replyOf(matchmaker.GetStats.Decode, func(_ *served, r *matchmaker.Stats) tree {
	return treeOf(nakama.NewMatchmakerStats(r))
})
