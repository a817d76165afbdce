package nakama

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"testing"
)

// textBodies calls f with a format for each text field, which makes a request that sets only that field.
func textBodies(fields []Field, outer string, f func(field Field, format string)) {
	for _, field := range fields {
		format := fmt.Sprintf(outer, `{"`+field.Name+`":%s}`)
		switch kind := field.Type.Kind(); {
		case field.hookOnly:
		case kind == reflect.Struct:
			textBodies(field.Fields, format, f)
		case kind == reflect.Slice && field.Fields != nil:
			textBodies(field.Fields, fmt.Sprintf(format, `[%s]`), f)
		case kind == reflect.Map:
			f(field, fmt.Sprintf(format, `{"a":"%s"}`))
			f(field, fmt.Sprintf(format, `{"%s":"a"}`))
		case kind != reflect.Slice && elementOf(field.Type).Kind() == reflect.String:
			f(field, fmt.Sprintf(format, `"%s"`))
		}
	}
}

// TestUnicodeInEveryField also finds a new credential that is missing its text:"credential" tag.
func TestUnicodeInEveryField(t *testing.T) {
	takesCredentials := regexp.MustCompile(`^(Authenticate|Link|Unlink|Import|Session|Validate)`)
	for _, m := range Methods {
		textBodies(m.Fields, "%s", func(f Field, format string) {
			inBody := m.Body == "*" || strings.HasPrefix(format, `{"`+m.Body+`"`)
			credential := takesCredentials.MatchString(m.Name) && inBody && f.Type.Kind() != reflect.Map
			for text, refused := range map[string]bool{
				"a\ufffd": credential, `a\uFFFD`: credential, `a\ud83d`: inBody,
				`\ud83e\udd8a`: false, `\\ud83d`: false,
			} {
				body := fmt.Sprintf(format, text)
				if _, err := m.DecodeRequest([]byte(body)); (err != nil) != refused {
					t.Errorf("%s %s: got %v, want refused: %v", m.Name, body, err, refused)
				}
			}
			body := fmt.Sprintf(format, "a\ufffd")
			if _, err := m.decodeHookResult([]byte(body), true); (err != nil) != inBody {
				t.Errorf("%s %s, from a hook that got a lone surrogate: got %v", m.Name, body, err)
			}
		})
	}
}
