package config

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/spelling"
)

// A value parses and formats the Config field that a key is bound to.
type value interface {
	String() string           // formats the field so that set can parse it
	set(text string) error    // leaves the field unchanged on error
	reset()                   // restores the default
	defaultText() string      // formats the default
	kind() string             // names the type, for the generated documentation
	bounds() string           // describes the accepted values, or returns ""
	quote(text string) string // formats rejected input for an error
}

// text is a string setting. The optional check and oneOf fields restrict its value.
type text struct {
	at    *string
	def   string
	plain func(string) string // normalizes the input before validation; may be nil
	check func(string) error
	oneOf []string
	// password marks a URL that may contain a password.
	password bool
}

func (v *text) String() string      { return *v.at }
func (v *text) reset()              { *v.at = v.def }
func (v *text) defaultText() string { return v.def }
func (v *text) kind() string        { return "text" }

func (v *text) quote(text string) string {
	if v.password {
		return "the URL"
	}
	return strconv.Quote(shortened(text))
}

func (v *text) bounds() string {
	if len(v.oneOf) == 0 {
		return ""
	}
	last := len(v.oneOf) - 1
	return strings.Join(v.oneOf[:last], ", ") + " or " + v.oneOf[last]
}

func (v *text) set(text string) error {
	if len(v.oneOf) > 0 {
		text = strings.ToLower(text)
		if !slices.Contains(v.oneOf, text) {
			return errors.New("want " + v.bounds())
		}
	}
	if v.plain != nil {
		text = v.plain(text)
	}
	if v.check != nil {
		if err := v.check(text); err != nil {
			return err
		}
	}
	*v.at = text
	return nil
}

// yesNo is a boolean setting that defaults to false.
type yesNo struct {
	at      *bool
	initial bool
}

func (v *yesNo) String() string           { return strconv.FormatBool(*v.at) }
func (v *yesNo) reset()                   { *v.at = v.initial }
func (v *yesNo) defaultText() string      { return strconv.FormatBool(v.initial) }
func (v *yesNo) kind() string             { return "true or false" }
func (v *yesNo) bounds() string           { return "" }
func (v *yesNo) quote(text string) string { return bare(text) }

func (v *yesNo) set(text string) error {
	switch strings.ToLower(text) {
	case "true", "yes", "on", "1", "y", "t":
		*v.at = true
	case "false", "no", "off", "0", "n", "f":
		*v.at = false
	default:
		return errors.New("want true or false")
	}
	return nil
}

// list is a setting that holds a list of strings.
type list struct {
	at     *[]string
	plain  func(string) string // normalizes each item; may be nil
	check  func(string) error
	secret bool // items are KEY=value, and the values are redacted
	commas bool // items may contain commas, as secret ones may
	opaque bool // if secret is also set, redact whole items, not just values
}

func (v *list) String() string {
	if strings.ContainsAny(strings.Join(*v.at, ""), ",\n") {
		array, _ := json.Marshal(*v.at) // cannot fail
		return string(array)
	}
	return strings.Join(*v.at, ",")
}

func (v *list) reset()              { *v.at = nil }
func (v *list) defaultText() string { return "" }
func (v *list) kind() string        { return "list" }
func (v *list) bounds() string      { return "" }

func (v *list) quote(text string) string {
	if v.secret {
		return "(hidden)"
	}
	return strconv.Quote(shortened(text))
}

// set accepts items separated by commas or newlines, or a JSON array.
func (v *list) set(text string) error {
	var parts []string
	if strings.HasPrefix(text, "[") && json.Unmarshal([]byte(text), &parts) == nil {
		return v.setAll(parts)
	}
	// Ignore a trailing comma, which templates that generate a list often leave.
	text = strings.TrimRight(strings.ReplaceAll(text, "\n", ","), ", \t")
	if text == "" {
		return v.setAll(nil)
	}
	return v.setAll(strings.Split(text, ","))
}

// setAll validates and stores the items. Only secret items may contain commas. In any other item,
// a comma means that two items were quoted as one.
func (v *list) setAll(texts []string) error {
	texts = slices.Clone(texts)
	for i, t := range texts {
		t = spelling.Value(t)
		if v.plain != nil {
			t = v.plain(t)
		}
		texts[i] = t
		if t == "" {
			return errors.New("the list has an empty item")
		}
		if strings.Contains(t, ",") && !v.secret && !v.commas {
			return fmt.Errorf("list items must not contain commas: %s", v.quote(t))
		}
		if v.check != nil {
			if err := v.check(t); err != nil {
				return err
			}
		}
	}
	*v.at = texts
	return nil
}

// bare formats text for an error, quoting it only if necessary.
func bare(text string) string {
	if text == "" || strings.ContainsAny(text, " \t\r\n\"") {
		return strconv.Quote(shortened(text))
	}
	return shortened(text)
}
