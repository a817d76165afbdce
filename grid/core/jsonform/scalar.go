package jsonform

import (
	"encoding/base64"
	"encoding/json"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

// appendText appends a JSON string. Invalid UTF-8 becomes U+FFFD.
func appendText(b []byte, text string) []byte {
	quoted, _ := json.Marshal(text) // never fails for a string
	return append(b, quoted...)
}

// stringForm returns the codec for a type that is encoded as a JSON string. The wanted argument
// describes valid input, and appears in the error if parsing fails. If the schema is nullable, the
// zero value is encoded as null.
func stringForm(
	schema object, wanted string,
	parse func(to reflect.Value, text string) bool, text func(reflect.Value) string,
) *Form {
	schema["type"] = "string"
	nullable := schema["nullable"] == true
	return &Form{Schema: schema,
		Read: func(to reflect.Value, tree any) *FieldError {
			if text, is := tree.(string); !is || !parse(to, text) {
				return Want("%s", wanted)
			}
			return nil
		},
		Append: func(b []byte, v reflect.Value) []byte {
			if nullable && v.IsZero() {
				return append(b, "null"...)
			}
			return appendText(b, text(v))
		}}
}

func textForm() *Form {
	return stringForm(object{}, "a string", func(to reflect.Value, text string) bool {
		to.SetString(text)
		return true
	}, reflect.Value.String)
}

func bytesForm() *Form {
	return stringForm(object{"format": "byte", "nullable": true}, "a string of base64",
		func(to reflect.Value, text string) bool {
			b, err := base64.StdEncoding.DecodeString(text)
			if len(b) > 0 { // an empty pagination cursor must stay nil
				to.SetBytes(b)
			}
			return err == nil
		}, func(v reflect.Value) string { return base64.StdEncoding.EncodeToString(v.Bytes()) })
}

// parseID parses a UUID, accepting the upper case that some languages produce, and the suffix that
// scripts add to the ids of matches and parties.
func parseID(text string) (grid.ID, bool) {
	text = strings.TrimSuffix(strings.TrimSuffix(text, "."), "."+match.Node)
	id, err := grid.ParseID(strings.ToLower(text))
	return id, err == nil
}

func idForm() *Form {
	return stringForm(object{"format": "uuid"}, "a UUID", func(to reflect.Value, text string) bool {
		id, is := parseID(text)
		to.Set(reflect.ValueOf(id))
		return is
	}, func(v reflect.Value) string { return v.Interface().(grid.ID).String() })
}

func sessionForm() *Form {
	return stringForm(object{"format": "uuid", "nullable": true}, "the UUID of a session",
		func(to reflect.Value, text string) bool {
			// Reject UUIDs that map to session 0, which means "all sessions" in some requests.
			id, is := parseID(alias.SessionText(text))
			to.SetUint(uint64(alias.Session(id)))
			return is && !to.IsZero()
		}, func(v reflect.Value) string {
			return alias.OfSession(grid.SessionID(v.Uint())).String()
		})
}

// wordForm returns the JSON codec for an enum, which encodes the value n as words[n]. Empty strings
// in words mark unused values.
func wordForm(words []string) *Form {
	used := slices.DeleteFunc(slices.Clone(words), func(w string) bool { return w == "" })
	var enum []any
	for _, w := range used {
		enum = append(enum, w)
	}
	return stringForm(object{"enum": enum}, "one of "+strings.Join(used, ", "),
		func(to reflect.Value, text string) bool {
			i := slices.Index(words, text)
			to.SetUint(uint64(max(i, 0)))
			return i >= 0 && text != ""
		}, func(v reflect.Value) string {
			if n := v.Uint(); n < uint64(len(words)) && words[n] != "" {
				return words[n]
			}
			return strconv.FormatUint(v.Uint(), 10) // an unknown value from a newer node
		})
}

func boolForm() *Form {
	return &Form{Schema: object{"type": "boolean"},
		Read: func(to reflect.Value, tree any) *FieldError {
			b, is := tree.(bool)
			if !is {
				return Want("true or false")
			}
			to.SetBool(b)
			return nil
		},
		Append: func(b []byte, v reflect.Value) []byte { return strconv.AppendBool(b, v.Bool()) }}
}

func numberForm(t reflect.Type) *Form {
	bits := t.Bits()
	if t.Kind() >= reflect.Uint {
		return &Form{Schema: object{"type": "integer", "format": "int64", "minimum": 0},
			Read: func(to reflect.Value, tree any) *FieldError {
				text, _ := tree.(json.Number)
				n, err := strconv.ParseUint(string(text), 10, bits)
				if err != nil {
					return Want("a non-negative %d-bit integer", bits)
				}
				to.SetUint(n)
				return nil
			},
			Append: func(b []byte, v reflect.Value) []byte {
				return strconv.AppendUint(b, v.Uint(), 10)
			}}
	}
	return &Form{Schema: object{"type": "integer", "format": "int64"},
		Read: func(to reflect.Value, tree any) *FieldError {
			text, _ := tree.(json.Number)
			n, err := strconv.ParseInt(string(text), 10, bits)
			if err != nil {
				return Want("a signed %d-bit integer", bits)
			}
			to.SetInt(n)
			return nil
		},
		Append: func(b []byte, v reflect.Value) []byte {
			return strconv.AppendInt(b, v.Int(), 10)
		}}
}

func secondsForm() *Form {
	const most = math.MaxInt64 / int64(time.Second)
	return &Form{Schema: object{"type": "integer", "format": "int64", "minimum": 0},
		Read: func(to reflect.Value, tree any) *FieldError {
			text, _ := tree.(json.Number)
			n, err := text.Int64()
			if err != nil || n < 0 || n > most {
				return Want("whole seconds, from 0 to %d", most)
			}
			to.SetInt(n * int64(time.Second))
			return nil
		},
		Append: func(b []byte, v reflect.Value) []byte {
			return strconv.AppendInt(b, v.Int()/int64(time.Second), 10)
		}}
}

// quotedForm returns the form of an integer that is written as a string.
func quotedForm(number *Form) *Form {
	return stringForm(object{"format": "int64"}, "a 64-bit integer in a string",
		func(to reflect.Value, text string) bool {
			return number.Read(to, json.Number(text)) == nil
		}, func(v reflect.Value) string { return string(number.Append(nil, v)) })
}
