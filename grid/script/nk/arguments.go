package nk

import "github.com/thronggrid/throng/grid"

// The methods in this file read argument n of a script's call. A parameter named "what" describes
// that argument in error messages.

func (c Call) has(n int) bool { return c.Arg(n).Kind != KindNil }

func (c Call) table(n int) Value { return c.CheckKind(n, KindTable) }

func (c Call) function(n int) Value { return c.CheckKind(n, KindFunction) }

func (c Call) optionalTable(n int) Value {
	if !c.has(n) {
		return Value{}
	}
	return c.table(n)
}

// object returns v, which came from argument n. In JavaScript it raises an error for an array.
func (c Call) object(n int, v Value) Value {
	c.expect(!c.JavaScript || !v.IsArray(), n, "expects an object, not an array")
	return v
}

// array returns v, which came from argument n. In JavaScript it raises an error for an object.
func (c Call) array(n int, v Value) Value {
	c.expect(!c.JavaScript || v.Kind == KindNil || v.IsArray(), n, "expects an array")
	return v
}

// nonEmpty returns the script's argument n, which must be a non-empty string.
func (c Call) nonEmpty(n int, what string) string {
	text := c.CheckString(n)
	if text == "" {
		c.ArgError(n, "expects "+what)
	}
	return text
}

// input returns a required, non-empty string argument, and charges its length to the script's
// instruction budget.
func (c Call) input(n int, what string) string {
	text := c.nonEmpty(n, what)
	c.spendBytes(len(text))
	return text
}

// data returns an argument to encode, hash or encrypt. In Lua it must be a non-empty string. In
// JavaScript it can be any string or an ArrayBuffer.
func (c Call) data(n int, what string) string {
	if !c.JavaScript {
		return c.input(n, what)
	}
	c.expect(c.has(n), n, "expects a string or an ArrayBuffer")
	data := c.optionalBytes(n)
	c.spendBytes(len(data))
	return string(data)
}

// optionalBytes returns a copy of an optional argument that is a string or an ArrayBuffer.
func (c Call) optionalBytes(n int) []byte {
	if c.JavaScript {
		v := c.Arg(n)
		if data, ok := v.Bytes(); ok {
			return append([]byte{}, data...)
		}
		c.expect(v.Kind == KindNil || v.Kind == KindString, n, "expects a string or an ArrayBuffer")
	}
	return []byte(c.OptString(n, ""))
}

// optionalString returns a string argument, or nil if it is missing. Update requests treat nil as
// "leave unchanged". An empty string counts as missing in Lua, but clears the field in JavaScript.
func (c Call) optionalString(n int) *string {
	if c.JavaScript && c.has(n) {
		return new(c.CheckString(n))
	}
	return pointerIfSet(c.OptString(n, ""))
}

func pointerIfSet(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

func (c Call) optionalBool(n int) *bool {
	if !c.has(n) {
		return nil
	}
	return new(c.CheckBool(n))
}

// intBetween returns an optional integer argument. It raises an error with the given message unless
// the value is in [low, high].
func (c Call) intBetween(n, fallback, low, high int, message string) int {
	v := c.OptInt(n, fallback)
	c.expect(low <= v && v <= high, n, message)
	return v
}

// lenientInt returns the script's argument n as an integer if it is a number or a numeric string,
// and 0 otherwise.
func (c Call) lenientInt(n int) int64 { return clamp(c.ToFloat(n)) }

// idFrom parses an ID that came from argument n. If the ID is invalid, it raises an error with the
// given message.
func (c Call) idFrom(n int, text, message string) grid.ID {
	id, err := grid.ParseUUID(text)
	c.expect(err == nil, n, message)
	return id
}

func (c Call) id(n int, what string) grid.ID {
	id, err := grid.ParseUUID(c.CheckString(n))
	if err != nil {
		c.ArgError(n, "expects "+what+" to be a valid identifier")
	}
	return id
}

// optionalID parses the script's argument n as a UUID. It returns the zero ID if the argument is
// missing or empty.
func (c Call) optionalID(n int, what string) grid.ID {
	if c.OptString(n, "") == "" {
		return grid.ID{}
	}
	return c.id(n, what)
}

// caller returns the identity to act as: the player whose ID is argument n, or the backend if that
// argument is missing.
func (c Call) caller(n int) grid.Caller {
	user := c.optionalID(n, "caller ID")
	return grid.Caller{User: user, Server: user == grid.ID{}}
}

// ids parses the script's optional argument n as a list of UUIDs.
func (c Call) ids(n int, what string) (all []grid.ID) {
	for _, v := range c.array(n, c.optionalTable(n)).entries {
		id, err := grid.ParseUUID(v.Text())
		if err != nil {
			c.ArgError(n, "expects each "+what+" to be a valid identifier")
		}
		all = append(all, id)
	}
	return all
}

func (c Call) requiredIDs(n int, what string) []grid.ID {
	c.table(n)
	return c.ids(n, what)
}

// stringList reads the script's optional argument n as a list of non-empty strings.
func (c Call) stringList(n int, what string) []string {
	return c.stringsIn(n, c.optionalTable(n), "expects each "+what+" to be a non-empty string")
}

func (c Call) stringsIn(n int, table Value, message string) (all []string) {
	for _, v := range c.array(n, table).entries {
		if c.JavaScript && v.Kind == KindString && v.Text() == "" {
			continue // Nakama's JavaScript accepts an empty name, which matches nothing
		}
		c.expect(v.Kind == KindString && v.Text() != "", n, message)
		all = append(all, v.Text())
	}
	return all
}

// stringMap reads the script's optional argument n as a map of strings. If a key or value is not a
// string, it raises an error with the message badKey or badValue.
func (c Call) stringMap(n int, badKey, badValue string) map[string]string {
	if !c.has(n) {
		return nil
	}
	all := make(map[string]string)
	for key, v := range c.table(n).entries {
		c.expect(key.Kind == KindString, n, badKey)
		c.expect(v.Kind == KindString, n, badValue)
		all[key.Text()] = v.Text()
	}
	return all
}

// tableJSON encodes the table in the script's argument n as JSON. It returns "" if the argument is
// missing.
func (c Call) tableJSON(n int) string {
	if !c.has(n) {
		return ""
	}
	return c.encode(c.object(n, c.table(n)))
}

func (c Call) encode(v Value) string {
	text, err := c.EncodeJSON(v, StringBytesMax, false)
	c.check("error encoding to JSON", err)
	return string(text)
}

func (c Call) metadata(n int) string { return c.encodeMetadata(c.object(n, c.optionalTable(n))) }

// encodeMetadata returns a table as a JSON object, or "" for nil. Like Nakama, it turns a list into
// {} without an error, because existing games pass lists.
func (c Call) encodeMetadata(v Value) string {
	switch {
	case v.Kind == KindNil:
		return ""
	case v.Table.Len() == 0:
		return c.encode(v)
	}
	c.warn("a module passes a list as metadata or content, which is discarded as on Nakama: " +
		"use a table with string keys")
	return "{}"
}
