package main

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonform"
)

// comments returns the descriptions of ops and of their request and reply fields.
func (s *source) comments(ops []grid.Op) jsonform.Comments {
	s.addJSONNames(ops)
	c := jsonform.Comments{}
	for _, op := range ops {
		if op.Types == nil || op.OfSession {
			continue
		}
		if text := s.describeOp(&op); text != "" {
			c[op.Name] = text
		}
		s.addComments(c, op.Types.Request)
		s.addComments(c, op.Types.Reply)
	}
	return c
}

// commentOf returns the comment of an operation, or else of its request, without the leading name.
func (s *source) commentOf(op *grid.Op) string {
	request := requestOf(op)
	return cmp.Or(s.ops[op.Name], strings.TrimPrefix(s.types[request.String()], request.Name()+" "))
}

func (s *source) describeOp(op *grid.Op) string {
	return capitalize(s.forBackends(requestOf(op), s.commentOf(op)))
}

func requestOf(op *grid.Op) reflect.Type {
	if t := op.Types.Request; t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return op.Types.Request
}

// addJSONNames maps the Go names of request types and their enum values to the names used in the
// JSON API's documentation. A request type is named after the first operation that uses it.
func (s *source) addJSONNames(ops []grid.Op) {
	for _, op := range slices.Backward(ops) {
		if op.Types == nil || op.OfSession || op.Types.Request.Kind() != reflect.Pointer {
			continue
		}
		request := op.Types.Request.Elem()
		s.jsonNames[request.String()] = "`" + op.Name + "` request"
		for f := range request.Fields() {
			enum, is := reflect.New(f.Type).Interface().(interface{ Words() []string })
			if !is {
				continue
			}
			for _, word := range enum.Words() {
				s.jsonNames[packageOf(f.Type)+capitalize(word)] = "`" + word + "`"
			}
		}
	}
}

func capitalize(text string) string {
	first := min(1, len(text))
	return strings.ToUpper(text[:first]) + text[first:]
}

func packageOf(t reflect.Type) string { return strings.TrimSuffix(t.String(), t.Name()) }

func (s *source) addComments(c jsonform.Comments, t reflect.Type) {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		s.addComments(c, t.Elem())
	case reflect.Struct:
		for f := range t.Fields() {
			name := t.String() + "." + f.Name
			if text := s.fields[name]; text != "" && f.IsExported() {
				c[name] = s.forBackends(t, text)
			}
			s.addComments(c, f.Type)
		}
	}
}

var (
	// goName matches an exported name, optionally qualified by a package or type.
	goName = regexp.MustCompile(`\b(\w+\.)?[A-Z]\w*`)
	// onTheWire matches the description of a message's array layout in the binary protocol.
	onTheWire = regexp.MustCompile(
		`(:|\. Encoding:) \[[^.]*\](, (optionally followed by|encoded as in) \w+)?`)
	oneWord = regexp.MustCompile(`^[A-Z][a-z]+$`)
	nilWord = regexp.MustCompile(`\b[Nn]il\b`)
	// bareSize matches a size limit whose unit appears only in the constant's name.
	bareSize = regexp.MustCompile(`(BytesMax)($| of )`)
	// ownOrOthers matches the remark that a zero user id means the caller.
	ownOrOthers = regexp.MustCompile(
		`(zero:|defaults to) the caller('s)?` +
			`([.;] [Oo]nly a (server|backend) may name (others|another( user)?)` +
			`|; anyone may name any user)?`)
	// playerPhrases rewrites the other phrases that apply only to players.
	playerPhrases = strings.NewReplacer(
		", by default the caller. Only a backend may name another user", " (required)",
		"defaults to the calling session", "a session's id",
		" Players can look up only their own account, which is the default.", "",
	)
	// goPhrases rewrites the phrases that apply only to the Go SDK.
	goPhrases = strings.NewReplacer(
		" A nil owner encodes Public.", "", "; aliases the buffer that was decoded", "",
		" Build each write with the Of function.", "", " Decode each reply with ReplyTo.", "",
		", by the slot's clock", "", " by the slot's clock", "",
		"PatienceDefault", "15 seconds",
		"math.MinInt64", "-2^63", "Handler.Init", "the handler's match_init",
		"Info.Tournament", "`info.tournament`", "; see package query", "",
		"PageReply", "reply", "last View", "last view", "set by Add", "set by the server",
		"as in GetRequest", "as in `notification.get`",
		" Add ", " `friend.add` ", " Add,", " `friend.add`,",
	)
)

// forBackends is inWords for the JSON API, whose callers always act for a player.
func (s *source) forBackends(t reflect.Type, comment string) string {
	text := playerPhrases.Replace(s.inWords(t, comment, jsonform.NameOf))
	return ownOrOthers.ReplaceAllString(text, "the id of the player to act for")
}

// inWords adapts a Go comment about the struct t, or one of its fields, for users of other
// languages. It replaces limit constants with their values, and Go fields with nameOf's names.
func (s *source) inWords(
	t reflect.Type, comment string, nameOf func(reflect.StructField) string,
) string {
	text := onTheWire.ReplaceAllString(strings.Join(strings.Fields(comment), " "), "")
	text = nilWord.ReplaceAllString(goPhrases.Replace(text), "null")
	text = bareSize.ReplaceAllString(text, "$1 bytes$2")
	pkg := packageOf(t)
	return goName.ReplaceAllStringFunc(text, func(name string) string {
		if value, is := s.number(pkg, name); is && showsValue(name) {
			return value
		}
		field := name[strings.LastIndex(name, ".")+1:]
		if f, found := s.findField(t, field); found {
			return "`" + nameOf(f) + "`"
		}
		if public := s.jsonNames[pkg+name]; public != "" {
			return public
		}
		// The comment may name a field of an unrelated struct. Quote it, so that the check of names
		// reports it, unless it is an ordinary word.
		isWord := name == "ID" || oneWord.MatchString(name) && strings.Contains(text, ". "+name+" ")
		if s.isField[pkg+field] && !isWord {
			return "`" + jsonform.Name(field) + "`"
		}
		return name
	})
}

func showsValue(name string) bool {
	return strings.HasSuffix(name, "Max") || strings.HasSuffix(name, "Default") ||
		name == "AnyNew" || name == "NoEnd" || name == "CodeChat"
}
