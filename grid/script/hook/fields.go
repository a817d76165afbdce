package hook

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/storage"
)

// byName holds conversions by the name of a struct's field.
type byName map[string]field

// fieldsOf maps each encoded element of the struct t to its counterpart in a Nakama message.
func fieldsOf(t reflect.Type, m members, irregular byName) (all []field, _ error) {
	elements := elementsOf(t)
	for name := range irregular {
		if !slices.ContainsFunc(elements, func(e element) bool { return e.Name == name }) {
			return nil, fmt.Errorf("%v has no field %s", t, name)
		}
	}
	for _, e := range elements {
		f, isGiven := irregular[e.Name]
		if !isGiven {
			name, s := e.find(m)
			c, err := e.codec(name, s)
			switch {
			case name == "":
				f = e.hidden(c)
			case err != nil:
				return nil, fmt.Errorf("%v.%s: %w", t, e.Name, err)
			default:
				f = at(name, c)
			}
		}
		all = append(all, f)
	}
	return all, nil
}

// element is one position in a request's encoded array.
type element struct{ grid.Element }

func elementsOf(t reflect.Type) (all []element) {
	for _, e := range grid.Elements(t) {
		all = append(all, element{e})
	}
	// A struct that replies also use may end with fields that requests do not have.
	for len(all) > 0 && all[len(all)-1].Tag.Get("nakama") == "-" {
		all = all[:len(all)-1]
	}
	return all
}

// find returns the name and shape of the element's counterpart in m, or "" if it has none.
func (e element) find(m members) (string, shape) {
	names := []string{e.Name, e.Name + "ID"}
	if tag := e.Tag.Get("nakama"); tag != "" {
		names = strings.Split(strings.ReplaceAll(tag, "_", ""), ",")
	} else if e.Tag.Get("is") == "stream" {
		names = []string{"ChannelID", "MatchID", "PartyID"}
	} else if e.Type.Kind() == reflect.Slice {
		names[1] = strings.TrimSuffix(e.Name, "s") + "IDs"
	}
	for _, want := range names {
		for name, s := range m {
			if strings.EqualFold(strings.ReplaceAll(name, "_", ""), want) {
				return name, s
			}
		}
	}
	if record, nested := m["record"]; nested { // the score in a leaderboard write
		if name, s := e.find(record.fields); name != "" {
			return "record." + name, s
		}
	}
	return "", shape{}
}

// codec chooses the element's codec from its type, and from its counterpart's name and shape.
func (e element) codec(name string, s shape) (codec, error) {
	switch name {
	case "cursor", "cacheable_cursor":
		return asCursor, nil
	case "channel_id":
		return asChannel, nil
	case "match_id":
		return asMatchStream, nil
	case "party_id":
		return asNamed(grid.StreamParty, partyEnding), nil
	}
	c, err := codecOf(e.Type, s)
	if err == nil && e.Has("nil") {
		c = maybe(c)
	}
	return c, err
}

func codecOf(t reflect.Type, s shape) (codec, error) {
	switch reflect.Zero(t).Interface().(type) {
	case string:
		return asText, nil
	case *string:
		return maybe(asText), nil
	case bool:
		return asBool, nil
	case *bool:
		return maybe(asBool), nil
	case int, int64:
		return asNumber(0), nil
	case *int, *int64, *friend.State, group.State:
		return maybe(asNumber(-1)), nil
	case storage.Access:
		return asNumber(int64(storage.ByOwner.Number())), nil
	case grid.ID:
		return asID, nil
	case grid.SessionID:
		return asPresence, nil
	case []byte:
		return asData, nil
	case map[string]string:
		return asTexts, nil
	}
	switch t.Kind() {
	case reflect.Slice:
		c, err := codecOf(t.Elem(), s)
		return asList(c), err
	case reflect.Struct:
		all, err := fieldsOf(t, s.fields, nil)
		return asArray(all...), err
	}
	return codec{}, fmt.Errorf(`hooks cannot convert the type %v: tag the field nakama:"-", `+
		"or list it as irregular in grid/script/hook/views.go", t)
}

// hidden returns a field that hooks do not see. If a request omits the element and a hook sets a
// later one, the field fills the gap with c's default.
func (e element) hidden(c codec) field {
	filler := pack.AppendNil(nil)
	if e.Type == reflect.TypeFor[grid.ID]() && e.Tag.Get("codec") == "omitempty" {
		filler = pack.AppendBytes(nil, make([]byte, len(grid.ID{}))) // its decoder rejects nil
	} else if c.append != nil {
		if b, err := c.append(nil, nil); err == nil {
			filler = b
		}
	}
	return field{append: func(b []byte, _ *grid.Caller, _ tree) ([]byte, error) {
		return append(b, filler...), nil
	}}
}
