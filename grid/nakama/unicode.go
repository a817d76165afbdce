package nakama

import (
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/core/jsonscan"
)

var errNotUnicode = errors.New("text is not valid Unicode")

// checkUnicode validates the field's JSON value. Like Nakama, it rejects unpaired surrogates: they
// all decode to U+FFFD, so two different keys or names would become equal.
//
// U+FFFD itself is ordinary text, except in a credential. There it means that an SDK or a hook has
// replaced invalid text, so two players could share the result.
func (f *Field) checkUnicode(value []byte) error {
	if f.Fields != nil { // each nested field has been checked
		return nil
	}
	if jsonscan.HasLoneSurrogate(value) {
		return errNotUnicode
	}
	if !f.exact {
		return nil
	}
	tokens := jsonscan.Tokens(value)
	for token := tokens.Next(); token != nil; token = tokens.Next() {
		if token[0] == '"' && strings.ContainsRune(jsonscan.Unquote(token), utf8.RuneError) {
			return errNotUnicode
		}
	}
	return nil
}

// decodeHookResult decodes the result of a before hook. A hook receives the request's unpaired
// surrogates as U+FFFD. It may repair them, but must not pass them on as valid text.
func (m *Method) decodeHookResult(result []byte, hadLoneSurrogate bool) (any, error) {
	if !hadLoneSurrogate {
		return m.DecodeRequest(result)
	}
	strict := *m
	strict.Fields = allExact(m.Fields)
	return strict.DecodeRequest(result)
}

func allExact(fields []Field) []Field {
	fields = slices.Clone(fields)
	for i := range fields {
		fields[i].exact = true
		fields[i].Fields = allExact(fields[i].Fields)
	}
	return fields
}
