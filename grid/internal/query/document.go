package query

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// Document is an immutable set of named values to match queries against.
type Document struct {
	values []value // sorted by name
	bytes  int     // total length of the string values
}

// value is a named string, number or time. Array elements all share the array's name.
type value struct {
	name   string
	text   string
	number float64 // the numeric value, or a time in Unix microseconds
	sort   sort
}

type sort uint8

const (
	isText sort = iota
	isNumber
	isTime // a string that is a valid time; it also matches as text
)

// Flatten converts a JSON value to a document. Nested fields get dotted names, such as name.key.
// Invalid JSON is treated as one string.
func Flatten(name, content string) Document {
	if d, is := plain(name, content); is {
		return d
	}
	return decoded(name, content)
}

func decoded(name, content string) (d Document) {
	var v any
	if json.Unmarshal([]byte(content), &v) != nil {
		v = content
	}
	d.add(name, v)
	slices.SortStableFunc(d.values, byName)
	return d
}

// plain is Flatten's fast path for flat objects, which avoids the allocations of encoding/json. See
// jsonscan.Plain.
func plain(name, content string) (d Document, is bool) {
	d.values = make([]value, 0, strings.Count(content, `":`))
	fits := true
	is = jsonscan.Plain(content, func(key, v string) {
		if key = name + "." + key; v[0] == '"' {
			d.addText(key, v[1:len(v)-1])
		} else if n, is := numberOf(v); is {
			d.values = append(d.values, value{name: key, number: n, sort: isNumber})
		} else {
			fits = false
		}
	})
	slices.SortFunc(d.values, byName)
	for i := 1; i < len(d.values); i++ { // leave duplicate names to encoding/json
		is = is && d.values[i-1].name != d.values[i].name
	}
	return d, is && fits
}

func byName(a, b value) int { return strings.Compare(a.name, b.name) }

func (d *Document) add(name string, v any) {
	switch v := v.(type) {
	case map[string]any:
		for key, inner := range v {
			d.add(name+"."+key, inner)
		}
	case []any:
		for _, inner := range v {
			d.add(name, inner)
		}
	case float64:
		d.values = append(d.values, value{name: name, number: v, sort: isNumber})
	case bool: // queries can write a boolean as T/F or true/false
		d.addText(name, map[bool]string{true: "T", false: "F"}[v])
		d.addText(name, map[bool]string{true: "true", false: "false"}[v])
	case string:
		d.addText(name, v)
	}
}

func (d *Document) addText(name, of string) {
	x := value{name: name, text: of}
	if micros, is := parseTime(of); is {
		x.number, x.sort = micros, isTime
	}
	d.values = append(d.values, x)
	d.bytes += len(of)
}

// fewValues is the number of values in a document up to which a linear search beats a binary
// search.
const fewValues = 12

// named returns the suffix of d.values that starts at the first value with the given name. It
// returns all values if the name is empty.
func (d *Document) named(name string) []value {
	if name == "" {
		return d.values
	}
	if len(d.values) <= fewValues { // a linear search is cheap, as most names differ in length
		for i := range d.values {
			if d.values[i].name == name {
				return d.values[i:]
			}
		}
		return nil
	}
	from, _ := slices.BinarySearchFunc(d.values, name,
		func(v value, name string) int { return strings.Compare(v.name, name) })
	return d.values[from:]
}

// parseTime parses a date or time into Unix microseconds.
func parseTime(of string) (micros float64, is bool) {
	if len(of) < len(time.DateOnly) || of[4] != '-' {
		return 0, false
	}
	for _, layout := range [...]string{
		time.RFC3339, "2006-01-02T15:04:05", time.DateTime, time.DateOnly,
	} {
		if t, err := time.Parse(layout, of); err == nil {
			return float64(t.UnixMicro()), true
		}
	}
	return 0, false
}
