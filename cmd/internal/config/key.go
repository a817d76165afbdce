package config

import (
	"strings"

	"github.com/thronggrid/throng/cmd/internal/spelling"
)

// A Key is one configuration setting.
type Key struct {
	// Name is the key in the file, in snake_case.
	Name string
	// Doc describes the key. As in a flag's usage, a backquoted word names its value.
	Doc string
	// Reloadable marks a key whose new value takes effect on SIGHUP.
	Reloadable bool
	// Secret marks a key that names a file which other users must not be able to read.
	Secret bool

	value value
}

// Flag returns the name of the flag, without its dashes.
func (k *Key) Flag() string { return strings.ReplaceAll(k.Name, "_", "-") }

// Variable returns the name of the key's environment variable.
func (k *Key) Variable() string { return variablePrefix + strings.ToUpper(k.Name) }

// Text returns the value in the syntax of an environment variable.
func (k *Key) Text() string { return k.value.String() }

// Redacted returns the value for display, with passwords and secrets redacted.
func (k *Key) Redacted() string {
	if l, is := k.value.(*list); is && l.secret {
		if l.opaque && len(*l.at) > 0 {
			return "xxxxx"
		}
		return withoutValues(*l.at)
	}
	if t, is := k.value.(*text); is && t.password {
		return Redact(k.Text())
	}
	return k.Text()
}

// Default returns the key's default value, as it would be written in an environment variable.
func (k *Key) Default() string { return k.value.defaultText() }

// Type names the type of the value in one or two words.
func (k *Key) Type() string { return k.value.kind() }

func (k *Key) isBool() bool {
	_, ok := k.value.(*yesNo)
	return ok
}

// Range describes the values that the key accepts, such as "1 to 64". It returns "" if the key's
// type or description already makes that clear.
func (k *Key) Range() string { return k.value.bounds() }

// File reports whether the key's value is a file name. Errors do not quote such values, in case the
// user supplied the secret itself.
func (k *Key) File() bool {
	p, ok := k.value.(*path)
	return ok && p.file
}

// set parses the raw value in e and stores it in the key's Config field. If the value is invalid,
// the error describes what is expected.
func (k *Key) set(e *entry) error {
	text := spelling.Value(e.text)
	if k.File() && looksSecret(text) {
		return errSecret
	}
	l, isList := k.value.(*list)
	_, isPath := k.value.(*path)
	switch {
	case e.sequence && isList:
		return l.setAll(e.texts)
	case e.sequence:
		return errSequence
	case isPath:
		text = pathOf(e.text)
	}
	return k.value.set(text)
}

// SetNearest sets the key to a list of values, or to a single one. It replaces a number that is
// out of range with the nearest allowed one, and reports whether it did.
func (k *Key) SetNearest(values []string) (clamped bool, err error) {
	if n, is := k.value.(interface{ clamp(string) bool }); is && n.clamp(values[0]) {
		return true, nil
	}
	return false, k.set(&entry{text: values[0], texts: values, sequence: k.isList()})
}

// looksSecret reports whether text looks like a hexadecimal or PEM key rather than a file name.
func looksSecret(text string) bool {
	if strings.ContainsAny(text, "\n\r") || strings.Contains(text, "-----BEGIN") {
		return true
	}
	return len(text) >= 32 && strings.Trim(text, "0123456789abcdefABCDEF") == ""
}

// isList reports whether repeating the flag appends to the value.
func (k *Key) isList() bool {
	_, ok := k.value.(*list)
	return ok
}
